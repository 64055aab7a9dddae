import { Nanos } from "@touchmark/core";
import { parseXml } from "@touchmark/standards";
import { parser, type Target } from "../../../test/support/fuzz/target.ts";
import { itemsOf } from "../src/inputs/mqtt/payload.ts";
import { readDevices } from "../src/inputs/mtconnect/devices.ts";
import { ShdrParser } from "../src/inputs/mtconnect/shdr.ts";
import { readStreams } from "../src/inputs/mtconnect/streams.ts";

const TIME = "2027-01-31T12:00:00Z";
const SUBSCRIPTION = { topic: "a", format: "json", name: undefined, timeField: "time" } as const;
const DEVICES = `<MTConnectDevices><Device name="mill"><DataItem id="1" type="EXECUTION"><Source>a</Source></DataItem>
<DataItem id="2" name="b" category="CONDITION"/></Device></MTConnectDevices>`;
const STREAMS = `<MTConnectStreams><Header instanceId="1" firstSequence="1" lastSequence="2" nextSequence="3"/>
<DeviceStream><ComponentStream><Events><Set sequence="1" timestamp="${TIME}" dataItemId="a"><Entry key="1">2</Entry></Set></Events>
<Condition><Fault sequence="2" timestamp="${TIME}" dataItemId="b"/></Condition></ComponentStream></DeviceStream></MTConnectStreams>`;

const isValid = (it: { readonly kind: string }) => it.kind !== "malformed";

export const GATEWAY_TARGETS: readonly Target[] = [
  parser("mqtt", [`{"time":"${TIME}","axes":[{"x":1},{"x":2}]}`], (_, payload) =>
    itemsOf(SUBSCRIPTION, { topic: "a", payload, receivedAt: Nanos.of(1n) }).every(isValid),
  ),
  parser("shdr", [`${TIME}@1.5|mill:a|"b\\|c"|d|FAULT|1|2|HIGH|hot`], (text) =>
    new ShdrParser(undefined, ["mill"], undefined).parse(text, "a").every(isValid),
  ),
  parser("mtconnect-devices", [DEVICES], (_, bytes) => readDevices("a", parseXml("a", bytes))),
  parser("mtconnect-streams", [STREAMS], (_, bytes) => readStreams("a", parseXml("a", bytes), undefined)),
];
