import { createHash } from "node:crypto";
import { trustPoint } from "@touchmark/client/light";
import { fromJson, isRejection } from "@touchmark/core";
import { expect, test } from "vitest";
import { staticPassportHtml } from "../src/domains/units/static-passport.ts";

test("neither the script nor the configuration can end its element, and the policy has the script's hash", () => {
  const attack = "</script><!--";
  const trusted = fromJson(trustPoint, { chainId: attack, epoch: 0, validators: ["11".repeat(32)] });
  if (isRejection(trusted)) throw new Error(`${trusted}`);
  const html = staticPassportHtml({ trusted, nodes: [] }, { script: `"${attack}"`, style: "" });
  const [config = "", script = ""] = [...html.matchAll(/<script[^>]*>(.*?)<\/script/gs)].map(([, it]) => it);
  expect(html).not.toContain("<!--");
  expect(JSON.parse(config).trusted.chainId).toBe(attack);
  expect(script).toBe('"\\x3C/script>\\x3C!--"');
  expect(html).toContain(`script-src 'sha256-${createHash("sha256").update(script).digest("base64")}';`);
});
