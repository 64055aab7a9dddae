import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { type TlsFiles, tlsProblem } from "@touchmark/light/native";
import { isLoopback } from "../p2p/addresses.ts";
import { NodeError } from "../runtime/errors.ts";
import { splitList } from "./config.ts";
import type { Settings } from "./settings.ts";

/** N-143: Tokens and private records must not cross a network unencrypted by accident. */
export function checkTransport(settings: Settings): void {
  const hasTls = settings["api.tls-cert"] !== "";
  if (hasTls !== (settings["api.tls-key"] !== "")) {
    throw new NodeError("CONFIG_INVALID", { at: "api.tls-cert and api.tls-key must be set together" });
  }
  const hasProxy = splitList(settings["api.trusted-proxies"]).length > 0;
  if (!hasTls && !hasProxy && !isLoopback(settings["api.host"]) && !settings["api.allow-insecure"]) {
    throw new NodeError("API_INSECURE", { at: `api.host is ${settings["api.host"]}` });
  }
}

/** N-143: Reads and validates the API's TLS files. Returns undefined if TLS is not configured. */
export function readTlsFiles(home: string, settings: Settings, current?: TlsFiles): TlsFiles | undefined {
  if (settings["api.tls-cert"] === "") return undefined;
  const read = (name: "api.tls-cert" | "api.tls-key"): string => {
    const path = resolve(home, settings[name]);
    try {
      return readFileSync(path, "utf8");
    } catch (cause) {
      throw new NodeError("HOME_IO", { at: path, detail: name, cause });
    }
  };
  const files = { cert: read("api.tls-cert"), key: read("api.tls-key") };
  const detail = tlsProblem(files, current);
  if (detail !== undefined) {
    throw new NodeError("TLS_INVALID", { at: resolve(home, settings["api.tls-cert"]), detail });
  }
  return files;
}
