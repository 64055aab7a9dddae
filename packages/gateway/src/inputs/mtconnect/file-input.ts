/** Reads an adapter log, or a saved MTConnectStreams document. */
import { createHash } from "node:crypto";
import { readFileSync, statSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { InputError } from "@touchmark/client";
import { parseXml } from "@touchmark/standards";
import type { InputContext, Item } from "../../machine-data/input.ts";
import { now } from "../../machine-data/time.ts";
import { DOCUMENT_BYTES_MAX } from "./agent-client.ts";
import { chooseDevice, type Device } from "./devices.ts";
import { followChunk, LINE_BYTES_MAX, type LogChunk, replayChunk } from "./log-file.ts";
import { MachineState } from "./machine-state.ts";
import { decodePosition, encodePosition } from "./position.ts";
import type { Reading } from "./reading.ts";
import { ShdrParser } from "./shdr.ts";
import { readStreams } from "./streams.ts";

export interface FileOptions {
  readonly path: string;
  /** From the Devices file, if there is one. */
  readonly device: Device | undefined;
  readonly deviceName: string | undefined;
  /** How often to look for new lines. Undefined stops at the end of the file. */
  readonly followMs: number | undefined;
}

export function readDocument(path: string): Uint8Array {
  if (statSync(path).size <= DOCUMENT_BYTES_MAX) return readFileSync(path);
  throw new InputError(
    `${path} is larger than ${DOCUMENT_BYTES_MAX} bytes`,
    "Check that it is the right file.",
  );
}

function readingsOf(
  parser: ShdrParser,
  { path, firstLine, bytes, isLongLine }: LogChunk,
): readonly Reading[] {
  const reason = `${path}:${firstLine}: the line is longer than ${LINE_BYTES_MAX} bytes`;
  if (isLongLine) return [{ kind: "malformed", reason, data: bytes }];
  return bytes
    .toString("utf8")
    .split("\n")
    .flatMap((line, at) => parser.parse(line, `${path}:${firstLine + at}`));
}

/** Each batch is committed with the place after its last line, so no line is skipped or read twice. */
export async function readLog(options: FileOptions, context: InputContext): Promise<void> {
  const { path, device, deviceName, followMs } = options;
  const { signal } = context;
  let { log, machine: saved } = decodePosition(context.position);
  const machine = new MachineState(saved);
  const names = device === undefined ? [deviceName ?? []].flat() : [device.name, device.uuid];
  const parser = new ShdrParser(device, names, log?.terminator);

  while (!signal.aborted) {
    const readChunk = followMs === undefined ? replayChunk : followChunk;
    const chunk = await readChunk(path, log);
    if (chunk === undefined || chunk.bytes.length === 0) {
      if (followMs === undefined) return;
      await sleep(followMs, undefined, { signal }).catch(() => undefined);
      continue;
    }

    const items = machine.apply(readingsOf(parser, chunk));
    const time = items.find((it) => it.kind === "observation")?.time ?? now();
    const reason = `${path} was replaced, and no rotated copy has the rest of it after line ${log?.lines}`;
    const gaps: readonly Item[] = chunk.followsGap === true ? [{ kind: "gap", time, reason }] : [];

    log = { ...chunk.end, terminator: parser.terminator };
    await context.commit({
      items: [...gaps, ...items],
      position: encodePosition({ machine: machine.save(), log }),
    });
  }
}

export async function readSavedStreams(options: FileOptions, context: InputContext): Promise<void> {
  const { path, device, deviceName } = options;
  const position = decodePosition(context.position);
  const bytes = readDocument(path);
  const document = createHash("sha256").update(bytes).digest("hex");
  if (document === position.document) return;

  const { devices } = readStreams(path, parseXml(path, bytes), device);
  const { readings } = chooseDevice(path, devices, device?.name ?? deviceName);

  const machine = new MachineState(position.machine);
  const items = machine.apply(readings.map((it) => it.reading));
  await context.commit({ items, position: encodePosition({ machine: machine.save(), document }) });
}
