import { bytesToHex, idToText, op, ProofBuilder, signerOf, validators } from "@touchmark/client";
import type { Command } from "commander";
import { CliError, EXIT } from "../common/errors.ts";
import { subcommand, withExample } from "../common/flags.ts";
import type { Session, SessionOf } from "../common/session.ts";
import { resolveActor, type SubmitFlags, signAndSubmit, withTransactionFlags } from "./operations.ts";

/** N-66: proves possession of the validator key in a node's home directory. */

async function proveValidatorKey(session: Session, file: string, options: SubmitFlags) {
  const { chainId, by } = await resolveActor(session, options);
  const signer = signerOf(await session.keys.readFile(file));
  return { by, key: signer.publicKey, proof: new ProofBuilder(chainId).validatorKey(signer, by) };
}

export function addValidatorCommands(program: Command, sessionOf: SessionOf): void {
  const validator = subcommand(program, "validator");
  withExample(
    withTransactionFlags(validator.command("replace <key-file>")),
    "validator replace node/config/validator_key.json --as operator",
  )
    .description("Replace your validator's key with the key of a new or recovered node")
    .action(async (file: string, options: SubmitFlags, command: Command) => {
      const session = sessionOf(command);
      const { by, key: newKey, proof } = await proveValidatorKey(session, file, options);
      const { items } = await session.api.validators();
      const current = items.find((it) => it.isInSet && bytesToHex(it.record.participant) === bytesToHex(by));
      if (current === undefined) {
        const advice = "Run `touchmark validators` to see the operators, or use another --as key.";
        throw new CliError("NO_VALIDATOR", EXIT.notFound, `${idToText("acct", by)} has no validator`, advice);
      }
      const light = await session.light();
      const proven = light && (await light.read(validators, current.key)).value;
      if (light !== undefined && (proven === undefined || bytesToHex(proven.participant) !== bytesToHex(by)))
        throw light.unproven(
          `validator ${bytesToHex(current.key)} does not belong to ${idToText("acct", by)}`,
        );
      // The current key is left out, because it changes once the replacement has succeeded.
      const request = `validator replace ${bytesToHex(newKey)}`;
      await signAndSubmit(
        session,
        op("validator.rotate", { key: current.key, newKey, proof }),
        options,
        request,
      );
    });
}
