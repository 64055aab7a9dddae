/** N-317: scratch-off codes, and the market for which a unit is intended. */

import { ClientError, type FieldsOf, InputError, op, TransactionError } from "@touchmark/client";
import { keyFromSeed, signerOf } from "@touchmark/client/keys";
import { type AuthenticityReason, verifyAuthenticity } from "@touchmark/client/light";
import { shortId } from "@touchmark/client/text";
import { equalBytes, type Id, idToText, type Nanos, utf8ToBytes } from "@touchmark/core";
import {
  type ChainHasher,
  CODE_NONCE_BYTES,
  chainDigest,
  codeUseDigest,
  publicUnits,
  scratchCodes,
  units,
} from "@touchmark/state";
import { requireActingAs } from "../records/checks.ts";
import { batchesOf } from "../runtime/batches.ts";
import type { WorkflowClient } from "../runtime/client.ts";

/** Crockford's base 32, which has no letters that look like digits. */
const ALPHABET = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";
/** 100 bits. The public key is on the ledger, so a code must withstand offline guessing. */
const CODE_CHARACTERS = 20;

function randomBytes(length: number): Uint8Array {
  return crypto.getRandomValues(new Uint8Array(length));
}

function codeText(secret: Uint8Array): string {
  const characters = Array.from(secret, (byte) => ALPHABET.charAt(byte % ALPHABET.length));
  return characters.join("").replace(/(.{5})(?=.)/g, "$1-");
}

/** The unit is part of the key, so that one guess cannot be tried against every code at once. */
function signerOfCode(chain: ChainHasher, unit: Id<"unit">, code: string) {
  const plain = code.toUpperCase().replace(/[\s-]/g, "").replace(/O/g, "0").replace(/[IL]/g, "1");
  const seed = chainDigest(chain, "scratch-code", utf8ToBytes(`${idToText("unit", unit)} ${plain}`));
  return signerOf(keyFromSeed(seed));
}

export interface IssuedCode {
  readonly unit: Id<"unit">;
  readonly code: string;
}

/** Registers a new code for each unit. The client's store keeps the codes until the call has returned them. */
export function issueCodes(
  client: WorkflowClient,
  ids: readonly Id<"unit">[],
): Promise<readonly IssuedCode[]> {
  return client.run("code.register", ids, async (run) => {
    const issued: IssuedCode[] = [];
    for (const unit of ids) {
      const secret = await run.remember(idToText("unit", unit), () => randomBytes(CODE_CHARACTERS));
      issued.push({ unit, code: codeText(secret) });
    }
    const batches = batchesOf(issued);
    // A refusal of a later batch would withhold the codes that earlier batches registered.
    if (!(await run.isSigned("codes 0"))) for (const unit of ids) await requireCodable(client, unit);
    for (const [at, batch] of batches.entries())
      await run.submit(`codes ${at}`, () =>
        batch.map(({ unit, code }) =>
          op("code.register", { unit, key: signerOfCode(client.light.chain, unit, code).publicKey }),
        ),
      );
    return issued;
  });
}

async function requireCodable(client: WorkflowClient, id: Id<"unit">): Promise<void> {
  const [{ serial, maker, owner, custodian }, code] = await Promise.all([
    client.require(units, id),
    client.get(scratchCodes, id),
  ]);
  await requireActingAs(client, [maker], `issue a code for ${serial}`);
  if (code !== undefined)
    throw new InputError(`${serial} already has a code`, "A unit can only ever have one.", "DUPLICATE");
  if (![owner, custodian].every((it) => it !== undefined && equalBytes(it, maker)))
    throw new InputError(
      `${serial} has left its maker`,
      "Issue codes before selling or installing units.",
      "WRONG_STATUS",
    );
}

export interface CodeInput extends IssuedCode {
  /** Where the code is checked, such as DE. The maker sees it in its diversion report. */
  readonly country?: string | undefined;
}

interface CodeUse {
  readonly result: "first use" | "already used" | "wrong code";
  /** Undefined for a wrong code. */
  readonly firstUsedAt: Nanos | undefined;
}

/** The item is genuine if this check was the code's first use and there are no warnings. */
export interface CodeCheck extends CodeUse {
  /** The unit's other problems, such as a recall. The code takes the place of a seal, so a missing seal is none. */
  readonly warnings: readonly AuthenticityReason[];
}

/** Signs a use of the code. It needs no account, and any participant can relay the result with `code.use`. */
export function signCodeUse(chain: ChainHasher, input: CodeInput, nonce: Uint8Array): FieldsOf<"code.use"> {
  const use = { unit: input.unit, nonce, country: input.country?.toUpperCase() };
  const signature = signerOfCode(chain, input.unit, input.code).sign(codeUseDigest(chain, use));
  return { ...use, signature };
}

/** Checks a code against proven state, and relays its first use with the client's key. */
export async function checkCode(client: WorkflowClient, input: CodeInput): Promise<CodeCheck> {
  const use = await relayUse(client, input);
  if (use.result === "wrong code") return { ...use, warnings: [] };
  const { reasons } = await verifyAuthenticity(client.light, { unit: input.unit });
  return { ...use, warnings: reasons.filter((it) => it.code !== "NO_SEAL") };
}

async function relayUse(client: WorkflowClient, input: CodeInput): Promise<CodeUse> {
  const { unit } = input;
  const before = await client.get(scratchCodes, unit);
  if (before === undefined) {
    const name = (await client.get(publicUnits, unit))?.serial ?? shortId("unit", unit);
    throw new InputError(
      `${name} has no scratch-off code`,
      "A label on it is not from its maker.",
      "NOT_FOUND",
    );
  }
  if (!equalBytes(signerOfCode(client.light.chain, unit, input.code).publicKey, before.key))
    return { result: "wrong code", firstUsedAt: undefined };
  return await client.run("code.use", { unit }, async (run) => {
    const nonce = await run.remember("nonce", () => randomBytes(CODE_NONCE_BYTES));
    if (before.firstUse === undefined)
      await run
        .submit("code.use", () => op("code.use", signCodeUse(client.light.chain, input, nonce)))
        .catch(ignoreLostRace);
    const firstUse = (await client.get(scratchCodes, unit))?.firstUse;
    if (firstUse === undefined)
      throw new ClientError("STALE", scratchCodes.name, "the code's use is missing");
    return {
      result: equalBytes(firstUse.nonce, nonce) ? "first use" : "already used",
      firstUsedAt: firstUse.at,
    };
  });
}

function ignoreLostRace(error: unknown): void {
  if (!(error instanceof TransactionError && error.code === "CODE_USED")) throw error;
}

export async function assignMarket(
  client: WorkflowClient,
  input: { readonly units: readonly Id<"unit">[]; readonly market: string },
): Promise<void> {
  const market = input.market.toUpperCase().replaceAll(" ", "");
  if (!/^[A-Z]{2}(?:,[A-Z]{2})*$/.test(market))
    throw new InputError(
      `${JSON.stringify(input.market)} is not a market`,
      "Use EU or two-letter country codes, separated by commas, such as US,CA.",
    );
  await client.run("unit.assignMarket", input, async (run) => {
    for (const [at, batch] of batchesOf(input.units).entries())
      await run.submit(`market ${at}`, () => batch.map((unit) => op("unit.assignMarket", { unit, market })));
  });
}
