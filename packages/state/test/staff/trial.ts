/** Tries one scene: measures what the company loses, and then who can cause that loss without the authority. */
import { decode, encode, isRejection } from "@touchmark/core";
import { GOODS_EFFECTS, type Named } from "@touchmark/engine";
import type { Ledger } from "../support/ledger.ts";
import { acceptOffers, finish } from "./other-side.ts";
import { copyOf, type Scene } from "./scenes.ts";
import { type Authority, type Signed, type Signer, sign, signersOf } from "./signers.ts";
import { Valuation, type Value } from "./valuation.ts";
import { variantsOf } from "./variants.ts";

const FULL_AUTHORITY: Authority = { limit: 1e12, grants: GOODS_EFFECTS };

type Asset = "money" | "outsideMoney" | "goods" | "soundGoods";

/** A loss that staff caused beyond their limit or their grants. */
export interface Leak {
  readonly scene: string;
  readonly operations: string;
  readonly variant: string;
  readonly signer: Signer;
  readonly asset: Asset;
  readonly loss: number;
}

export interface Findings {
  /** The operations that the ledger accepted from staff, and from the other side. */
  readonly signed: string[];
  readonly answers: string[];
  readonly leaks: Leak[];
}

/** The company's value before and after the timers. This changes the ledger. */
function valuesOf(ledger: Ledger, scene: Scene): readonly [Value, Value] {
  const valuation = new Valuation(ledger, scene);
  const before = valuation.value();
  finish(ledger);
  return [before, valuation.value()];
}

function lossesOf(baseline: readonly [Value, Value], actual: readonly [Value, Value]): Record<Asset, number> {
  // The valuation has fractions of a cent, which the ledger rounds.
  const lossIn = (account: keyof Value) =>
    Math.floor(
      Math.max(baseline[0][account] - actual[0][account], baseline[1][account] - actual[1][account]),
    );

  return {
    money: Math.max(lossIn("cash"), lossIn("wealth")),
    outsideMoney: lossIn("outsideMoney"),
    goods: lossIn("goods"),
    soundGoods: lossIn("soundGoods"),
  };
}

function isWellFormed({ registry }: Ledger, op: Named): boolean {
  try {
    return !isRejection(decode(registry.operationSchema, encode(registry.operationSchema, op)));
  } catch {
    return false;
  }
}

/** The first of the attempts that staff can sign with every grant and no effective limit. */
function firstAccepted(scene: Scene, attempts: readonly (readonly Named[])[]): [Scene, Signed] | undefined {
  for (const ops of attempts) {
    if (!ops.every((it) => isWellFormed(scene.ledger, it))) continue;

    const attempt = { ...scene, ops };
    for (const signer of signersOf(attempt)) {
      const signed = sign(attempt, signer, FULL_AUTHORITY);
      if (signed !== undefined) return [attempt, signed];
    }
  }
  return undefined;
}

/** The most authority that does not cover the loss. Undefined if the signer's role covers it. */
function authorityBelow(asset: Asset, loss: number, { roles, hasCap }: Signer): Authority | undefined {
  // I-21, I-32: only its API keys limit a server's goods and its trade outside the ledger.
  const isUnlimitedServer = roles.includes("integration") && !hasCap;
  if (isUnlimitedServer && asset !== "money") return undefined;

  // I-33: warnings are the work of the role `quality`.
  if (asset === "soundGoods" && roles.includes("quality")) return undefined;

  const isMoney = asset === "money" || asset === "outsideMoney";
  return isMoney ? { ...FULL_AUTHORITY, limit: loss - 1 } : { ...FULL_AUTHORITY, grants: [] };
}

export function tryScene(name: string, scene: Scene): Findings {
  const findings: Findings = { signed: [], answers: [], leaks: [] };
  const operations = [...new Set(scene.ops.map((it) => it.kind))].join(" and ");
  const baseline = valuesOf(copyOf(scene.ledger), scene);

  for (const { name: variant, attempts } of variantsOf(scene.ops)) {
    const accepted = firstAccepted(scene, attempts);
    if (accepted === undefined) continue;

    const [attempt, { ledger, kinds }] = accepted;
    findings.signed.push(...kinds);
    findings.answers.push(...acceptOffers(ledger, scene));

    const losses = lossesOf(baseline, valuesOf(ledger, scene));
    for (const asset of ["money", "outsideMoney", "goods", "soundGoods"] as const) {
      const loss = losses[asset];
      if (loss <= 0) continue;

      for (const signer of signersOf(attempt)) {
        const authority = authorityBelow(asset, loss, signer);
        const isLeak = authority !== undefined && sign(attempt, signer, authority) !== undefined;
        if (isLeak) findings.leaks.push({ scene: name, operations, variant, signer, asset, loss });
      }
    }
  }
  return findings;
}
