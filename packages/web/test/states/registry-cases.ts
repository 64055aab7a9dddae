/** The cases of participants, certification, designs, files and governance. */
import type { StateCase } from "../../../../test/support/domains/domain.ts";

const CERTIFY_PRINTER = "production machine certify max-printer --standard DEV-1";
const ACCREDIT = "certification accreditation create certifier --standard AM-1 --office certifier";

function startProgramme(material: string, flags = ""): string[] {
  return [
    `certification programme create ${material} --standard DEV-1 --capacity 5kg ${flags} --as sue`,
    `certification audit create ${material} --verdict pass --report $FILE --reader certifier --as auditor`,
    `certification programme certify ${material} --as certifier`,
  ];
}

export const REGISTRY_CASES: Readonly<Record<string, StateCase>> = {
  participants: {
    viewer: "registrar",
    command: "participant",
    listFlags: "--limit 200",
    list: "/lists/participants?role=everyone",
    story: ["participant close --as carl", "governance proposal create suspend noor --as operator-0"],
    notReached: { "They need an application to a registrar's server.": ["UNVERIFIED", "ADMITTED"] },
  },
  // Its list has only the pending requests.
  approvals: {
    viewer: "cy",
    command: "participant approval",
    listFlags: false,
    inbox: [["cy", "approval.decide", "Pending"]],
    story: ["participant approval reject $aprq --as cy"],
    notReached: { "The only request has no operation that could be carried out.": ["APPROVED"] },
  },
  credentials: {
    viewer: "mia",
    command: "participant credential",
    listFlags: false,
    list: false,
    isStoryOnly: true,
    story: [
      "participant credential create mia $FILE --type VAT --expires 9d --as registrar",
      "participant credential revoke $cred --as registrar",
    ],
  },
  standards: {
    viewer: "mia",
    command: "certification standard",
    list: "/lists/standards?role=everyone",
    story: [
      [
        "certification standard create AM-2 --document $FILE --as bureau",
        "certification standard revise AM-2 --document $FILE --as bureau",
      ],
      "certification standard retire AM-2 --as bureau",
    ],
  },
  accreditations: {
    viewer: "certifier",
    command: "certification accreditation",
    listFlags: "--of certifier",
    home: { dashboards: ["certifier"], labels: ["Active", "Suspended"] },
    story: [
      [
        "certification standard create AM-1 --document $FILE --as bureau",
        `${ACCREDIT} --as bureau`,
        "certification accreditation suspend $accr --reason Review --as bureau",
      ],
      [
        "certification accreditation revoke $accr --reason Review --as bureau",
        `${ACCREDIT} --valid-for 1h --as bureau`,
      ],
    ],
  },
  programmes: {
    viewer: "sue",
    command: "certification programme",
    home: { viewer: "certifier", dashboards: ["certifier"], labels: ["Active", "Suspended"] },
    story: [
      startProgramme("PETG"),
      "certification programme suspend PETG --reason Damp --as certifier",
      "certification programme revoke PETG --reason Damp --as certifier",
      [
        ...startProgramme("ASA", "--valid-for 1h"),
        "certification programme create PA6 --standard DEV-1 --capacity 5kg --valid-for 1h --as sue",
      ],
    ],
  },
  audits: {
    viewer: "auditor",
    command: "certification audit",
    home: { dashboards: ["certifier"], labels: ["Passed", "Failed"] },
    story: [
      [
        "certification programme create TPU --standard DEV-1 --capacity 5kg --as sue",
        "certification audit create TPU --verdict fail --report $FILE --as auditor",
      ],
    ],
  },
  certificates: {
    viewer: "certifier",
    command: "certification certificate",
    home: { dashboards: ["certifier"], labels: ["Issuer lost its accreditation"] },
    story: [
      [
        `${CERTIFY_PRINTER} --as certifier`,
        "certification certificate revoke $cert --reason Error --as certifier",
      ],
      "certification certificate create machine max-printer --standard DEV-1 --verdict fail --as certifier",
      [
        "certification standard create AM-3 --document $FILE --as bureau",
        "certification accreditation create certifier --standard AM-3 --office certifier --as bureau",
        "production machine certify max-printer --standard AM-3 --as certifier",
        "certification accreditation revoke certifier --standard AM-3 --office certifier --reason Review --as bureau",
      ],
      `${CERTIFY_PRINTER} --valid-for 1h --as certifier`,
    ],
    otherLabels: ["Valid", "Expired", "Issuer lost its accreditation"],
  },
  versions: {
    viewer: "sue",
    command: "part",
    list: "/parts",
    isStoryOnly: true,
    story: ["part create RIVET --as sue", "part retire RIVET --as sue"],
    notReached: {
      "Only a design has them, and this case compares the views of parts.": ["UNLISTED", "CONTESTED"],
    },
  },
  kits: {
    viewer: "otto",
    command: "design kit",
    list: "/lists/kits?role=everyone",
    story: ["design kit retire $kit --as otto"],
  },
  licences: {
    viewer: "mia",
    command: "design licence",
    story: [
      [
        "design licence grant Cam --to mia --quantity 5 --as ada",
        "design licence revoke Cam --holder mia --as ada",
      ],
      "design licence grant Cam --to mia --quantity 5 --valid 1h --as ada",
    ],
  },
  files: {
    viewer: "cy",
    command: "file",
    list: false,
    story: [["file create $FILE --public --as cy", "file remove $file --as cy"]],
    otherLabels: ["Encrypted"],
  },
  requests: {
    viewer: "cy",
    notReached: {
      "They need a file without custodians, or a paid file and a challenge.": [
        "WAITING",
        "RELEASED",
        "PENDING",
        "CHALLENGED",
        "CONFIRMED",
        "REFUNDED",
      ],
    },
  },
  proposals: {
    viewer: "operator-0",
    command: "governance proposal",
    story: ["governance proposal create set dailyBudgetMiB 16777216 --as operator-0"],
    notReached: {
      "The only validator passes its own proposal at once.": ["OPEN", "REJECTED", "VETOED"],
      "It needs an action that becomes invalid during the delay.": ["FAILED"],
    },
  },
};
