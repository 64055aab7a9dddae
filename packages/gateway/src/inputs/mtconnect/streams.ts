/** Reads an MTConnectStreams document. It needs no schema, and accepts elements that it does not know. */
import { childAt, descendants, malformedInput, type XmlElement } from "@touchmark/standards";
import { parseTimestamp } from "../../machine-data/time.ts";
import type { Device } from "./devices.ts";
import { conditionStateOf, excerpt, type Reading } from "./reading.ts";

const SEQUENCE = /^\d{1,20}$/;
const ADVICE = "Use an MTConnect agent's answer to /current or /sample.";

export interface SequencedReading {
  readonly sequence: bigint;
  readonly reading: Reading;
}

interface DeviceStream {
  readonly name: string;
  readonly uuid: string;
  /** In the order of their sequence numbers. The document groups them by component instead. */
  readonly readings: readonly SequencedReading[];
}

export interface Streams {
  /** Changes when the agent restarts. Sequence numbers of different instances are unrelated. */
  readonly instanceId: string;
  /** The oldest and the newest sequence number in the agent's buffer. */
  readonly first: bigint;
  readonly last: bigint;
  /** Where the next request should start. */
  readonly next: bigint;
  readonly devices: readonly DeviceStream[];
}

function attribute(source: string, element: XmlElement, name: string, pattern: RegExp): string {
  const text = element.attributes.get(name) ?? "";
  if (pattern.test(text)) return text;
  throw malformedInput(source, element.line, `<${element.name}> has no valid ${name}`, ADVICE);
}

/** A data set or a table has entries. They are written as in SHDR: `a=1 b={c=2}`. */
function textOf({ text, children }: XmlElement): string {
  const entries = children.map((it) => {
    const value = it.children.length === 0 ? it.text : `{${textOf(it)}}`;
    return `${it.attributes.get("key") ?? it.name}=${value}`;
  });
  return entries.length === 0 ? text : entries.join(" ");
}

function readingOf(
  source: string,
  element: XmlElement,
  isCondition: boolean,
  device: Device | undefined,
): Reading {
  const { attributes, text } = element;
  const reject = (problem: string): Reading => ({
    kind: "malformed",
    reason: `${source}, line ${element.line}: ${problem}`,
    data: JSON.stringify({ element: element.name, attributes: Object.fromEntries(attributes), text }),
  });

  const timestamp = attributes.get("timestamp") ?? "";
  const time = parseTimestamp(timestamp);
  if (time === undefined) return reject(`<${element.name}> has the invalid timestamp ${excerpt(timestamp)}`);

  const id = attributes.get("dataItemId");
  const { name = attributes.get("name") ?? id, alias } = device?.items.get(id ?? "") ?? {};
  if (!name) return reject(`<${element.name}> has no dataItemId`);
  if (!isCondition) return { kind: "value", time, name, alias, value: textOf(element) };

  const state = conditionStateOf(element.name);
  if (state === undefined) return reject(`<${element.name}> is not a condition state`);
  const nativeCode = attributes.get("nativeCode") ?? attributes.get("conditionId") ?? "";
  return { kind: "condition", time, name, state, nativeCode, message: text };
}

function readDeviceStream(source: string, stream: XmlElement, device: Device | undefined): DeviceStream {
  const readings = descendants(stream, "ComponentStream")
    .flatMap((component) => component.children)
    .flatMap((group) =>
      group.children.map((element) => ({
        sequence: BigInt(attribute(source, element, "sequence", SEQUENCE)),
        reading: readingOf(source, element, group.name === "Condition", device),
      })),
    )
    .sort((a, b) => Number(a.sequence - b.sequence));
  return { name: stream.attributes.get("name") ?? "", uuid: stream.attributes.get("uuid") ?? "", readings };
}

export function readStreams(source: string, root: XmlElement, device: Device | undefined): Streams {
  const header = childAt(root, "Header");
  if (root.name !== "MTConnectStreams" || header === undefined) {
    throw malformedInput(
      source,
      root.line,
      `expected <MTConnectStreams> with a <Header>, found <${root.name}>`,
      ADVICE,
    );
  }
  const sequence = (name: string) => BigInt(attribute(source, header, name, SEQUENCE));
  return {
    instanceId: attribute(source, header, "instanceId", /^\S{1,64}$/),
    first: sequence("firstSequence"),
    last: sequence("lastSequence"),
    next: sequence("nextSequence"),
    devices: descendants(root, "DeviceStream").map((it) => readDeviceStream(source, it, device)),
  };
}
