import { BinaryStream, DataType, DataValue } from "node-opcua";
import { parser } from "../../../test/support/fuzz/target.ts";
import { sampleOf } from "../src/inputs/opc-ua/sample.ts";

const SAMPLES = [
  { dataType: DataType.Double, value: 1.5 },
  { dataType: DataType.Int64, value: 7 },
  { dataType: DataType.DateTime, value: new Date(0) },
  { dataType: DataType.LocalizedText, value: { text: "Running" } },
].map((value) => {
  const data = new DataValue({ value, sourceTimestamp: new Date(2e12), sourcePicoseconds: 10 });
  const stream = new BinaryStream(data.binaryStoreSize());
  data.encode(stream);
  return stream.buffer;
});

export const OPC_UA_VALUE = parser("opc-ua-value", SAMPLES, (_, bytes) => {
  const data = new DataValue();
  try {
    data.decode(new BinaryStream(Buffer.from(bytes)));
  } catch {
    // The library drops a message that it cannot decode.
    return false;
  }
  return sampleOf(data);
});
