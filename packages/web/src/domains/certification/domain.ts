import { accreditations, audits, lots, programmes } from "@touchmark/state";
import { Award, BadgeCheck, ClipboardCheck, Factory, ScrollText } from "lucide-preact";
import type { Domain } from "../../declarations/domain.ts";
import { kind } from "../../records/record-kind.ts";

export const certificationDomain: Domain = {
  name: "certification",
  routes: { "/certify": async () => (await import("./certify-page.tsx")).CertifyPage },
  lists: {
    audits: async () => (await import("./lists.tsx")).AuditsPage,
    certificates: async () => (await import("./lists.tsx")).CertificatesPage,
    programmes: async () => (await import("./lists.tsx")).ProgrammesPage,
  },
  destinations: [
    {
      href: "/certify",
      label: "Certify a batch",
      icon: BadgeCheck,
      menu: ["Certification", 10],
      shownTo: ["certifier"],
    },
    {
      href: "/lists/certificates",
      label: "Certificates",
      icon: Award,
      menu: ["Certification", 20],
      shownTo: ["certifier"],
    },
    {
      href: "/lists/programmes",
      label: "Programmes",
      icon: Factory,
      menu: ["Certification", 30],
      shownTo: ["certifier", "auditor", "standards"],
    },
    {
      href: "/lists/audits",
      label: "Audits",
      icon: ClipboardCheck,
      menu: ["Certification", 40],
      shownTo: ["certifier", "auditor"],
    },
    {
      href: "/lists/standards",
      label: "Standards",
      icon: ScrollText,
      menu: ["Certification", 50],
      shownTo: ["standards"],
    },
  ],
  partyPages: [{ entity: accreditations, pages: ["/lists/certificates"] }],
  kinds: [
    kind("accr", { tasksOf: ["certification"] }),
    kind("audt", { read: async () => (await import("@touchmark/tasks/certification")).showAudit }),
    kind("cert", {
      tasksOf: ["certification"],
      read: async () => (await import("@touchmark/tasks/certification")).showCertificate,
    }),
    kind("prog", {
      tasksOf: ["certification"],
      related: [audits, lots],
      view: () => import("./programme.tsx"),
    }),
    kind("stnd", { tasksOf: ["certification"], related: [accreditations, programmes] }),
  ],
  parameterLabels: {
    programmeMax: { group: "production", label: "Longest certification programme" },
    applicationTerm: { group: "production", label: "Time to decide a programme application" },
    accreditationMax: { group: "production", label: "Longest accreditation" },
  },
};
