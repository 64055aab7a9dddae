/** Reads the data items of an MTConnectDevices document: a Devices.xml file, or an agent's answer to `probe`. */
import { InputError } from "@touchmark/client";
import { childAt, descendants, malformedInput, type XmlElement } from "@touchmark/standards";
import { NAME_LENGTH_MAX } from "../../machine-data/input.ts";

/** The data item types that are also reported under a fixed name, so that the default `steps` rule finds them. */
const ALIASES = [
  ["EXECUTION", "execution"],
  ["PROGRAM", "program"],
] as const;

export interface DataItem {
  /** The item's name, or its id if the name is missing or shared. */
  readonly name: string;
  readonly alias: string | undefined;
  readonly form: "value" | "condition" | "message" | "time-series";
}

export interface Device {
  readonly name: string;
  readonly uuid: string;
  /** By each key that an adapter may use: the id, the name and the source. */
  readonly items: ReadonlyMap<string, DataItem>;
}

function formOf({ attributes }: XmlElement): DataItem["form"] {
  if (attributes.get("category") === "CONDITION") return "condition";
  if (attributes.get("representation") === "TIME_SERIES") return "time-series";
  return attributes.get("type") === "MESSAGE" ? "message" : "value";
}

function readDevice(source: string, device: XmlElement): Device {
  const elements = descendants(device, "DataItem");
  const named = Map.groupBy(elements, (it) => it.attributes.get("name"));
  const nameOf = ({ attributes }: XmlElement) => {
    const name = attributes.get("name");
    return (named.get(name)?.length === 1 ? name : undefined) ?? attributes.get("id") ?? "";
  };
  for (const element of elements) {
    const { length } = nameOf(element);
    if (length <= NAME_LENGTH_MAX) continue;
    const problem = `a data item's name has ${length} characters, but the limit is ${NAME_LENGTH_MAX}`;
    throw malformedInput(source, element.line, problem, "Shorten it in the agent's Devices.xml.");
  }
  const aliases = new Map(
    ALIASES.filter(([, alias]) => !elements.some((it) => nameOf(it).toLowerCase() === alias)).map(
      ([type, alias]) => [elements.find((it) => it.attributes.get("type") === type), alias],
    ),
  );
  const items = new Map<string, DataItem>();
  // Later keys replace earlier ones, so an id takes precedence.
  const keys = [
    (it: XmlElement) => childAt(it, "Source")?.text,
    nameOf,
    (it: XmlElement) => it.attributes.get("id"),
  ];
  for (const keyOf of keys) {
    for (const element of elements) {
      const key = keyOf(element);
      if (key) items.set(key, { name: nameOf(element), alias: aliases.get(element), form: formOf(element) });
    }
  }
  return { name: device.attributes.get("name") ?? "", uuid: device.attributes.get("uuid") ?? "", items };
}

export function readDevices(source: string, root: XmlElement): readonly Device[] {
  if (root.name === "MTConnectDevices") {
    return descendants(root, "Device").map((it) => readDevice(source, it));
  }
  const problem = `expected <MTConnectDevices>, found <${root.name}>`;
  throw malformedInput(source, root.line, problem, "Use an agent's Devices.xml, or its answer to /probe.");
}

/** One gateway input serves one machine. `wanted` is a name or a UUID, and is optional if there is one device. */
export function chooseDevice<T extends Pick<Device, "name" | "uuid">>(
  source: string,
  devices: readonly T[],
  wanted: string | undefined,
): T {
  const [only, second] = devices.filter((it) => wanted === undefined || [it.name, it.uuid].includes(wanted));
  if (only !== undefined && second === undefined) return only;
  throw new InputError(
    wanted === undefined
      ? `${source} has ${devices.length} devices`
      : `${source} has no device named ${wanted}`,
    devices.length === 0
      ? "Check that it is the right source."
      : `Set "device" to one of: ${devices.map((it) => it.name).join(", ")}.`,
  );
}
