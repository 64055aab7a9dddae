/** Builds the static passport from the installed web package. A node could supply a page that lies. */
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { STATIC_CONFIG_ID, type StaticPassportConfig, staticPassportConfig } from "@touchmark/client/light";
import { toJson } from "@touchmark/core";
import { usageError } from "../../terminal/errors.ts";

/** The web package is next to the CLI package, in a clone and in an installation. */
const BUILT_PAGE = join(
  dirname(fileURLToPath(new URL("./static-passport.ts", import.meta.url))),
  "../../../../web/dist/static",
);

interface PageCode {
  readonly script: string;
  readonly style: string;
}

function readBuiltCode(): PageCode {
  const read = (name: string) => readFileSync(join(BUILT_PAGE, name), "utf8");
  try {
    return { script: read("passport.js"), style: read("passport.css") };
  } catch (cause) {
    throw usageError("the web app has not been built", "Run `pnpm build`, then repeat the command.", cause);
  }
}

function hashSource(text: string): string {
  return `'sha256-${createHash("sha256").update(text).digest("base64")}'`;
}

export function staticPassportHtml(config: StaticPassportConfig, code = readBuiltCode()): string {
  // Either sequence would change where the browser ends the script element.
  const script = code.script.replace(/<(?=\/script|!--)/gi, "\\x3C");
  const json = JSON.stringify(toJson(staticPassportConfig, config)).replaceAll("<", "\\u003c");
  const policy = [
    "default-src 'none'",
    `script-src ${hashSource(script)}`,
    `style-src ${hashSource(code.style)}`,
    "img-src blob: data:",
    // The reader may choose any node.
    "connect-src https: http:",
    "base-uri 'none'",
    "form-action 'none'",
    "require-trusted-types-for 'script'",
    "trusted-types 'none'",
  ].join("; ");
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<meta name="referrer" content="no-referrer">
<title>Product passport</title>
<link rel="icon" href="data:,">
<script type="application/json" id="${STATIC_CONFIG_ID}">${json}</script>
<style>${code.style}</style>
</head>
<body>
<noscript>This page verifies records in your browser, so it needs JavaScript.</noscript>
<div id="root"></div>
<script type="module">${script}</script>
</body>
</html>
`;
}
