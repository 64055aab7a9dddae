/** The `mtconnect` input: an agent, an adapter log or a saved stream. */
import { statSync } from "node:fs";
import type { ConfigSection } from "@touchmark/client";
import { Duration, HOUR, MILLISECOND } from "@touchmark/core";
import { parseXml } from "@touchmark/standards";
import type { Input } from "../../machine-data/input.ts";
import { readAgent } from "./agent-input.ts";
import { chooseDevice, readDevices } from "./devices.ts";
import { readDocument, readLog, readSavedStreams } from "./file-input.ts";
import { DEFAULT_STEPS } from "./machine-state.ts";

const INTERVAL_MIN = Duration.of(10n * MILLISECOND);
const INTERVAL_MAX = Duration.of(HOUR);
const INTERVAL_MS_DEFAULT = 1_000;

function intervalMsOf(section: ConfigSection): number {
  const interval = section.duration("interval", INTERVAL_MIN, INTERVAL_MAX);
  return interval === undefined ? INTERVAL_MS_DEFAULT : Number(interval / MILLISECOND);
}

function existingFile(section: ConfigSection, key: string): string | undefined {
  const path = section.path(key);
  if (path === undefined || statSync(path, { throwIfNoEntry: false })?.isFile() === true) return path;
  return section.fail(key, `${path} is not a file`, "A relative path starts from the configuration file.");
}

function agentInput(section: ConfigSection, url: string): Input {
  if (section.has("file")) {
    section.fail("file", "an input reads an agent or a file", "Remove one of the two keys.");
  }
  const { origin, pathname } = new URL(url);
  if (/[@?#]/.test(url) || /\/(?:probe|current|sample)$/.test(pathname)) {
    section.fail("agent", "expected the agent's address without a request or a password", `Use ${origin}.`);
  }
  const options = { url, deviceName: section.text("device"), intervalMs: intervalMsOf(section) };
  // The agent's probe identifies the execution item, so no other names need to be guessed.
  const steps = { ...DEFAULT_STEPS, state: ["execution"] };
  return { source: url, isFinite: false, steps, run: (context) => readAgent(options, context) };
}

function fileInput(section: ConfigSection): Input {
  const isFollowed = section.boolean("follow") ?? false;
  // A followed log is missing for a moment when it is rotated.
  const path =
    (isFollowed ? section.path("file") : existingFile(section, "file")) ??
    section.missing("agent", 'Set "agent" to the URL of an MTConnect agent, or "file" to an adapter log.');
  const isXml = path.toLowerCase().endsWith(".xml");
  if (isXml && isFollowed) {
    section.fail("follow", "an XML document cannot be followed", 'Use "agent" instead.');
  }

  const deviceName = section.text("device");
  const devices = existingFile(section, "devices");
  const device =
    devices === undefined
      ? undefined
      : chooseDevice(devices, readDevices(devices, parseXml(devices, readDocument(devices))), deviceName);

  const options = { path, device, deviceName, followMs: isFollowed ? intervalMsOf(section) : undefined };
  const run: Input["run"] = (context) => (isXml ? readSavedStreams : readLog)(options, context);
  const steps = device === undefined ? DEFAULT_STEPS : { ...DEFAULT_STEPS, state: ["execution"] };
  return { source: path, isFinite: !isFollowed, steps, run };
}

export function configureMtconnect(section: ConfigSection): Input {
  const url = section.url("agent");
  return url === undefined ? fileInput(section) : agentInput(section, url);
}
