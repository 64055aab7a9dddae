import { Nanos } from "@touchmark/core";
import { parseXml } from "@touchmark/standards";
import { jsonIn, parser, type Target } from "../../../test/support/fuzz/target.ts";
import { itemsOf } from "../src/inputs/mqtt/payload.ts";
import { readDevices } from "../src/inputs/mtconnect/devices.ts";
import { ShdrParser } from "../src/inputs/mtconnect/shdr.ts";
import { readStreams } from "../src/inputs/mtconnect/streams.ts";
import { OctoPrintApi } from "../src/inputs/octoprint/api.ts";
import { followJobOrders, readJobOrders } from "../src/inputs/opc-ua/job-orders.ts";

const TIME = "2027-01-31T12:00:00Z";
const SUBSCRIPTION = { topic: "a", format: "json", name: undefined, timeField: "time" } as const;
const DEVICES = `<MTConnectDevices><Device name="mill"><DataItem id="1" type="EXECUTION"><Source>a</Source></DataItem>
<DataItem id="2" name="b" category="CONDITION"/></Device></MTConnectDevices>`;
const STREAMS = `<MTConnectStreams><Header instanceId="1" firstSequence="1" lastSequence="2" nextSequence="3"/>
<DeviceStream><ComponentStream><Events><Set sequence="1" timestamp="${TIME}" dataItemId="a"><Entry key="1">2</Entry></Set></Events>
<Condition><Fault sequence="2" timestamp="${TIME}" dataItemId="b"/></Condition></ComponentStream></DeviceStream></MTConnectStreams>`;

const isValid = (it: { readonly kind: string }) => it.kind !== "malformed";

const JOB_ORDERS = [3, 4].map((it) => ({ jobOrder: { jobOrderID: `J${it}` }, state: [{ stateNumber: it }] }));
/** The members of all responses together. */
const OCTOPRINT = {
  state: { flags: { ready: true } },
  job: { file: { origin: "local", path: "a" } },
  temperature: { history: [{ time: 1, bed: { actual: 60 } }, { time: 2 }] },
  files: [{ path: "a", prints: { success: 1 } }, { path: "b" }],
};

async function readOctoPrint(response: string) {
  // The path of each request becomes a fragment, which `fetch` ignores.
  const api = new OctoPrintApi(`data:,${encodeURIComponent(response)}#`, "key", new AbortController().signal);
  return [await api.status(), await api.temperatures(1), await api.files()];
}

export const GATEWAY_TARGETS: readonly Target[] = [
  parser("octoprint", [JSON.stringify(OCTOPRINT)], readOctoPrint),
  parser("opc-ua-job-orders", [JSON.stringify(JOB_ORDERS)], (text) => {
    const orders = readJobOrders(jsonIn(text));
    return orders && followJobOrders("J4", orders, Nanos.of(1n));
  }),
  parser("mqtt", [`{"time":"${TIME}","axes":[{"x":1},{"x":2}]}`], (_, payload) =>
    itemsOf(SUBSCRIPTION, { topic: "a", payload, receivedAt: Nanos.of(1n) }).every(isValid),
  ),
  parser("shdr", [`${TIME}@1.5|mill:a|"b\\|c"|d|FAULT|1|2|HIGH|hot`], (text) =>
    new ShdrParser(undefined, ["mill"], undefined).parse(text, "a").every(isValid),
  ),
  parser("mtconnect-devices", [DEVICES], (_, bytes) => readDevices("a", parseXml("a", bytes))),
  parser("mtconnect-streams", [STREAMS], (_, bytes) => readStreams("a", parseXml("a", bytes), undefined)),
];
