import type { Role } from "@touchmark/state";

interface DevnetParticipant {
  readonly roles: readonly Role[];
  /** Shown at startup. Participants without it are used only by the demos. */
  readonly about?: string;
}

/** The participants in a devnet's genesis. Each one's key has the same name. */
export const PARTICIPANTS: Readonly<Record<string, DevnetParticipant>> = {
  ada: { roles: ["designer"], about: "designer" },
  ben: { roles: ["designer"], about: "designer" },
  noor: { roles: ["designer"], about: "designer" },
  mia: { roles: ["maker"], about: "maker in Germany, with an FDM printer, PLA and blank seals" },
  max: { roles: ["maker"], about: "maker, with an FDM printer in the Netherlands and PLA" },
  ivo: { roles: [], about: "inspector, with a calibrated gauge" },
  cy: { roles: [], about: "customer" },
  carl: { roles: ["carrier"], about: "carrier" },
  financier: { roles: ["financier"], about: "buys invoices and lends against orders" },
  registrar: { roles: ["registrar"], about: "admits participants and grants roles" },
  arbiter: { roles: ["arbiter"], about: "rules on disputes" },
  backup: { roles: ["arbiter"], about: "backup arbiter" },
  sealer: { roles: ["sealIssuer"], about: "issues seals" },
  sue: { roles: ["supplier"], about: "supplies certified PLA" },
  bureau: { roles: ["standards"], about: "publishes standards, such as DEV-1" },
  certifier: { roles: ["certifier", "sealVerifier"], about: "certifies under DEV-1" },
  auditor: {
    roles: ["auditor", "sealVerifier"],
    about: "audits and calibrates under DEV-1, and verifies NFC tags",
  },
  bank: { roles: ["issuer"], about: "issues EUR" },
  attestor: { roles: ["attestor"], about: "attests the bank's reserves" },
  otto: { roles: ["maker"] },
  moe: { roles: ["maker"], about: "maker in the United Kingdom, with no registered machine" },
  alice: { roles: [] },
  bob: { roles: [] },
  carol: { roles: [] },
  dave: { roles: [] },
};

/** The five people who design, make, inspect and buy the demo's hinge. */
const MAIN_PARTICIPANTS = ["ada", "ben", "mia", "ivo", "cy"];

interface ListedParticipant {
  readonly name: string;
  readonly about: string;
  /** A newcomer sees it before the others. */
  readonly isMain: boolean;
}

/** The participants that a user can act as. */
export function listedParticipants(validators: number): readonly ListedParticipant[] {
  return [
    ...Object.entries(PARTICIPANTS).flatMap(([name, { about }]) =>
      about === undefined ? [] : [{ name, about, isMain: MAIN_PARTICIPANTS.includes(name) }],
    ),
    ...Array.from({ length: validators }, (_, index) => ({
      name: `operator-${index}`,
      about: "runs a validator and votes",
      isMain: false,
    })),
  ];
}
