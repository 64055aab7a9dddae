export const WORKSHOP_TABS = [
  { href: "/workshop", label: "Machines" },
  { href: "/workshop/materials", label: "Stock" },
  { href: "/workshop/seals", label: "Seals" },
  { href: "/workshop/offers", label: "Offers" },
  { href: "/workshop/jobs", label: "Jobs" },
];
