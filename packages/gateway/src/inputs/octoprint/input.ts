/** The `octoprint` input: prints the machine's jobs on a 3D printer that OctoPrint controls. */
import { setTimeout as sleep } from "node:timers/promises";
import type { ConfigSection } from "@touchmark/client";
import { readEncryptionKeys } from "@touchmark/client/native";
import { Duration, MILLISECOND, MINUTE, SECOND } from "@touchmark/core";
import { JOB_UNITS_MAX } from "@touchmark/state";
import type { ConfigureInput } from "../../machine-data/input.ts";
import { readSecret } from "../setting-files.ts";
import { OctoPrintApi } from "./api.ts";
import { ledgerJobSource } from "./job-source.ts";
import { PrintController, type PrintOptions } from "./print-controller.ts";

const POLL_INTERVAL = {
  min: Duration.of(100n * MILLISECOND),
  max: Duration.of(MINUTE),
  default: 2n * SECOND,
};

function readOptions(section: ConfigSection): PrintOptions {
  return {
    // The gateway's default, the design's next required step, would be wrong for a job's second print.
    step: (section.isValue("steps") ? undefined : section.section("steps").text("name")) ?? "print",
    confirmsBed: section.choice("bed-clearing", ["operator", "automatic"]) !== "automatic",
    reprintsMax: section.integer("max-reprints", 0, JOB_UNITS_MAX) ?? 0,
  };
}

async function readMachineKeys(section: ConfigSection) {
  const path = section.path("encryption-key-file");
  const keys = path === undefined ? [] : await readEncryptionKeys(path);
  if (path !== undefined && keys.length === 0) section.fail("encryption-key-file", `${path} has no key`);
  return keys;
}

export const configureOctoPrint: ConfigureInput = async (section) => {
  const url = section.url("url") ?? section.missing("url");
  if (new URL(url).username !== "") section.fail("url", "the URL must not contain a user name or password");

  const apiKey = readSecret(section, "api-key-file") ?? section.missing("api-key-file");
  const options = readOptions(section);
  const machineKeys = await readMachineKeys(section);
  const interval =
    section.duration("poll-interval", POLL_INTERVAL.min, POLL_INTERVAL.max) ?? POLL_INTERVAL.default;

  return {
    source: url,
    isFinite: false,
    async run(context) {
      const { ledger, signal } = context;
      const printer = new OctoPrintApi(url, apiKey, signal);
      const controller = new PrintController(printer, ledgerJobSource(ledger, machineKeys), options, context);

      try {
        for (let isFirst = true; ; isFirst = false) {
          await controller.poll();
          // A commit clears an earlier error from the gateway's status.
          if (isFirst) await context.commit({ items: [] });
          await sleep(Number(interval / MILLISECOND), undefined, { signal });
        }
      } catch (error) {
        if (!signal.aborted) throw error;
      }
    },
  };
};
