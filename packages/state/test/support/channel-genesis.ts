/** The genesis of a test channel. Its members are the four validators of the test genesis. */
import { DAY, Duration, Epoch, type Id, portableHasher, toId } from "@touchmark/core";
import { type GenesisBody, type GenesisChannel, ledgerSecretDigest } from "@touchmark/engine";
import { memberRequestDigest } from "../../src/modules/channels/members.ts";
import type { MemberRequest } from "../../src/modules/channels/records.ts";
import { FOREIGN_VALIDATORS, validatorSetOf } from "./foreign-chain.ts";
import { SECRET, VALIDATORS } from "./genesis.ts";
import { digestOf, keyOf, signerOf } from "./parties.ts";

/** The names of the main chain's first validator keys. */
const MAIN_VALIDATORS = FOREIGN_VALIDATORS.slice(0, 4);

/** The main-chain account of an organisation. */
export function mainAccountOf(name: string): Id<"acct"> {
  return toId("acct", digestOf(`main-chain account of ${name}`).slice(0, 20));
}

/** Genesis changes for a channel that bridges USD and issues its own EUR. */
export function channelGenesisOf(changes: Partial<GenesisChannel> = {}): Partial<GenesisBody> {
  const validators = validatorSetOf(MAIN_VALIDATORS);
  return {
    secretDigest: ledgerSecretDigest(portableHasher, "story", SECRET),
    channel: {
      main: { name: "main", genesis: digestOf("main genesis"), epoch: Epoch.of(0), validators },
      arbiter: mainAccountOf("Arb"),
      anchorTimeout: Duration.of(DAY),
      currencies: [{ code: "USD", decimals: 2 }],
      members: VALIDATORS.map((name) => ({ key: keyOf(name), account: mainAccountOf(name) })),
      modules: [],
      ...changes,
    },
  };
}

/** H-4: the action that adds an organisation to the test channel, signed by its key and its validator key. */
export function memberAdditionOf(
  name: string,
  changes: Partial<MemberRequest> = {},
  validator = `validator of ${name}`,
) {
  const request: MemberRequest = {
    account: mainAccountOf(name),
    key: keyOf(name),
    legalDigest: digestOf(`register entry of ${name}`),
    name,
    country: "DE",
    roles: ["maker"],
    validatorKey: keyOf(validator),
    encryptionKey: undefined,
    ...changes,
  };
  const digest = memberRequestDigest(portableHasher, "story", request);
  const proofs = { proof: signerOf(name).sign(digest), validatorProof: signerOf(validator).sign(digest) };
  return { kind: "member.add", request, ...proofs } as const;
}
