import { EyeOff, Settings, UserCheck, Users } from "lucide-preact";
import type { Domain, PageLoader } from "../../declarations/domain.ts";
import { kind } from "../../records/record-kind.ts";

export const loadSignInPage: PageLoader = async () => (await import("./sign-in-page.tsx")).SignInPage;

export const identityDomain: Domain = {
  name: "identity",
  routes: {
    "/join": async () => (await import("./join-page.tsx")).JoinPage,
    "/sign-in": loadSignInPage,
    "/privacy": async () => (await import("./privacy-page.tsx")).PrivacyPage,
    "/account": async () => (await import("./account-page.tsx")).AccountPage,
    "/recover": async () => (await import("./recover-page.tsx")).RecoverPage,
    "/account/staff": async () => (await import("./staff-page.tsx")).StaffPage,
    "/registrar": async () => (await import("./registrar-page.tsx")).RegistrarPage,
  },
  lists: { participants: async () => (await import("./participant-list.tsx")).ParticipantsPage },
  destinations: [
    { href: "/account", label: "Security", icon: Settings, menu: ["Account", 10], shownTo: ["participant"] },
    {
      href: "/account/staff",
      label: "Staff",
      icon: Users,
      menu: ["Account", 40],
      shownTo: ["verified", "staff"],
    },
    { href: "/privacy", label: "Privacy", icon: EyeOff, menu: ["Account", 50], shownTo: ["participant"] },
    {
      href: "/registrar",
      label: "Applications",
      icon: UserCheck,
      menu: ["Work", 110],
      shownTo: ["registrar"],
    },
  ],
  kinds: [
    kind("acct", {
      path: "/participants",
      list: ["/makers", "Makers"],
      tasksOf: ["identity"],
      view: () => import("./participant.tsx"),
    }),
    kind("cred", { tasksOf: ["identity"] }),
  ],
  taskPages: {
    "participant.rotate": "/account",
    "participant.session.create": "/account",
    "participant.staff.appoint": "/account/staff",
    "participant.set-recovery-key": "/account",
  },
  inboxLinks: {
    "staff.accept": () => "/account/staff",
    "auditor.accept": () => "/account/staff",
    "approval.decide": () => "/account/staff",
    "participant.object": () => "/account",
    "application.decide": () => "/registrar",
    "participant.verify": () => "/registrar",
  },
  decidedOnPage: ["application.decide"],
  parameterLabels: {
    customerBudgetMiB: {
      group: "accounts",
      label: "Daily budget that a registrar's customers share",
      unit: "mebibytes",
    },
    customerStorageMiB: {
      group: "accounts",
      label: "Storage that a registrar's customers share",
      unit: "mebibytes",
    },
    admissionsPerHour: { group: "accounts", label: "Customers that a registrar can admit per hour" },
    selfRegistration: { group: "accounts", label: "Anyone may register", unit: "switch" },
    suspensionTerm: { group: "accounts", label: "Length of a registrar's suspension" },
    sessionMax: { group: "accounts", label: "Longest session or delegation" },
    rotationObjection: { group: "accounts", label: "Time in which a previous key can object" },
    recoveryKeyDelay: { group: "accounts", label: "Delay before a new recovery key is active" },
    recoveryDelay: { group: "accounts", label: "Delay before an account is recovered" },
    recoveryCooldown: { group: "accounts", label: "Wait between two recoveries" },
  },
};
