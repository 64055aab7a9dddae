import { requestValidator } from "@touchmark/tasks/internal/governance";
import { printKeyRequest } from "../domains/identity/key-request-output.ts";
import { command } from "../session/command.ts";

export const addValidatorRequestCommand = command("node validator request <key-file>", {
  summary: "Print a request to add your node as a validator",
  examples: ["node validator request node/config/validator_key.json --as registrar > validator.json"],
  flags: [["--as <key>", "The key of the participant that will operate the validator"]],
}).onRead(async (cli, file: string) => {
  const signer = await cli.session.keys.validatorSigner(file);
  const note =
    "Send the request to a validator's operator, who runs: touchmark governance proposal create add-validator FILE";
  printKeyRequest(cli, await requestValidator(cli.client, { signer }), note);
});
