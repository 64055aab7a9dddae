import { listValidators } from "@touchmark/api";
import { InputError, op } from "@touchmark/client";
import { ProofBuilder } from "@touchmark/client/light";
import { bytesToHex, equalBytes, type Id, idToText, type Signer } from "@touchmark/core";
import { validators } from "@touchmark/state";
import { claimChannelValidator } from "@touchmark/tasks/internal/channels";
import { resolveActor, type SubmitFlags, signAndSubmit } from "../chain/operations.ts";
import { ChannelNode } from "../domains/channels/channel-node.ts";
import { command } from "../session/command.ts";
import { withInvocation } from "../session/invocation.ts";
import { savedChannelGenesis } from "../session/saved-genesis.ts";
import type { Session } from "../session/session.ts";
import { TRANSACTION_FLAGS } from "../session/transaction-flags.ts";
import { notFoundError, usageError } from "../terminal/errors.ts";

interface ReplaceFlags extends SubmitFlags {
  readonly yes?: boolean;
  readonly acceptTerms?: string;
}

async function requireCurrentKey(session: Session, operator: Id<"acct">): Promise<Uint8Array> {
  const { items } = await session.api.call(listValidators);
  const current = items.find((it) => it.isInSet && equalBytes(it.record.participant, operator));
  const name = idToText("acct", operator);
  if (current === undefined) {
    const advice = "Run `touchmark chain validators` to see the operators, or use another --as key.";
    throw notFoundError(`${name} has no validator`, advice, "NO_VALIDATOR");
  }

  const light = await session.light();
  const proven = light && (await light.read(validators, current.key)).value;
  if (light !== undefined && (proven === undefined || !equalBytes(proven.participant, operator))) {
    throw light.unproven(`validator ${bytesToHex(current.key)} does not belong to ${name}`);
  }
  return current.key;
}

/** N-66: rotates the operator's validator to the signer's key, with a proof of possession. */
async function rotate(session: Session, signer: Signer, options: SubmitFlags): Promise<void> {
  const { chainId, by } = await resolveActor(session, options);
  const { publicKey: newKey } = signer;
  const proof = new ProofBuilder(chainId).validatorKey(signer, by);
  const rotation = op("validator.rotate", { key: await requireCurrentKey(session, by), newKey, proof });
  // The current key is left out, because it changes once the replacement has succeeded.
  await signAndSubmit(session, rotation, options, `node validator replace ${bytesToHex(newKey)}`);
}

/**
 * Rotates the validator key in the channel, and claims the new key on the main chain. The rotation comes first,
 * so that it does not depend on the main chain. A repeated command only claims the new key.
 */
async function replaceInChannel(session: Session, channel: string, signer: Signer, options: ReplaceFlags) {
  const light = await session.light();
  const entry = await light?.read(validators, signer.publicKey);
  const isRotated = entry?.value !== undefined;
  if (!isRotated) await rotate(session, signer, options);
  if (options.signOnly === true || session.isDryRun) return;

  const genesis = savedChannelGenesis(session, channel);
  const { as, yes = false, acceptTerms } = options;
  const flags = { yes, ...(as !== undefined && { as }), ...(acceptTerms !== undefined && { acceptTerms }) };
  await withInvocation(session.on(undefined), flags, async (main) => {
    await claimChannelValidator(main.client, genesis, signer).catch((error: unknown) => {
      // A refusal has its own advice, and would only happen again.
      const advice = error instanceof InputError ? "" : " Repeat this command.";
      main.warn(`The new key is not claimed on the main chain, and your membership depends on it.${advice}`);
      throw error;
    });
    main.out.note("The new key is claimed on the main chain. It becomes active in about five minutes.");
  });
}

export const addValidatorCommands = command("node validator replace [key-file]", {
  summary: "Replace your validator's key with the key of a new or recovered node",
  examples: [
    "node validator replace node/config/validator_key.json --as operator",
    "node validator replace --channel supply",
  ],
  flags: [
    ...TRANSACTION_FLAGS,
    ["--accept-terms <digest>", "Accept a channel's past, if the main chain no longer lists you as a member"],
  ],
  keepsRoot: true,
}).onSession(async (session, given: string | undefined, options: ReplaceFlags) => {
  const { channel } = session;
  const file = given ?? (channel && new ChannelNode(session, channel).keyFile);
  if (file === undefined) {
    throw usageError("no key file given", "Pass the new node's config/validator_key.json.");
  }
  // The key can belong to the service's user, and the home to the operator.
  const signer = await session.keys.validatorSigner(file);
  session.leaveRoot();
  if (channel === undefined) await rotate(session, signer, options);
  else await replaceInChannel(session, channel, signer, options);
});
