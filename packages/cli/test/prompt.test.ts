import { PassThrough } from "node:stream";
import { text } from "node:stream/consumers";
import { expect, test } from "vitest";
import { promptHidden } from "../src/terminal/io.ts";

function terminal(): { readonly input: PassThrough & { isTTY?: boolean }; readonly output: PassThrough } {
  return { input: Object.assign(new PassThrough(), { isTTY: true }), output: new PassThrough() };
}

test("a typed passphrase is not echoed", async () => {
  const { input, output } = terminal();
  const prompt = promptHidden("Passphrase: ", input, output);
  input.write("correct horse\r");
  expect(await prompt).toBe("correct horse");

  output.end();
  expect(await text(output)).toBe("Passphrase: \n");
});

test("the prompt returns undefined without a terminal or when input closes", async () => {
  expect(await promptHidden("Passphrase: ", new PassThrough(), new PassThrough())).toBeUndefined();
  const { input, output } = terminal();
  const prompt = promptHidden("Passphrase: ", input, output);
  input.end();
  expect(await prompt).toBeUndefined();
});
