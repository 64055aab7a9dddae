import { signerOf } from "@touchmark/client/keys";
import { requestValidator } from "@touchmark/tasks/governance";
import type { Command } from "commander";
import { printKeyRequest } from "../identity/key-request-output.ts";
import { defineCommand, onRead } from "../session/invocation.ts";
import type { SessionOf } from "../session/session.ts";
import { group } from "../terminal/groups.ts";

export function addValidatorRequestCommand(program: Command, sessionOf: SessionOf): void {
  const request = defineCommand(group(program, "node validator"), "request <key-file>", {
    summary: "Print a request to add your node as a validator",
    examples: ["node validator request node/config/validator_key.json --as registrar > validator.json"],
  }).option("--as <key>", "The key of the participant that will operate the validator");
  onRead(request, sessionOf, async (cli, file: string, _: object) => {
    const signer = signerOf(await cli.session.keys.readFile(file));
    const note =
      "Send the request to a validator's operator, who runs: touchmark governance proposal create add-validator FILE";
    printKeyRequest(cli, await requestValidator(cli.client, { signer }), note);
  });
}
