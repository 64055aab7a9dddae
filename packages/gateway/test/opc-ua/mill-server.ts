/** A simulated mill behind a real OPC UA server. It accepts only encrypted sessions with a password. */
import { copyFileSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import {
  DataType,
  MessageSecurityMode,
  nodesets,
  OPCUACertificateManager,
  OPCUAServer,
  SecurityPolicy,
  type StatusCode,
  StatusCodes,
  type UAVariable,
  Variant,
  VariantArrayType,
  type VariantLike,
} from "node-opcua";

export const MILL_USER = { name: "gateway", password: "example-password" } as const;

interface MillOptions {
  readonly port: number;
  /** Gets the server's keys, and its certificate as `server.pem`. */
  readonly directory: string;
  /** How many values of each variable the history keeps. */
  readonly historyValues?: number;
  readonly trustsEveryClient?: boolean;
  /** Offers only this mode, to anonymous users. */
  readonly weakMode?: MessageSecurityMode;
  readonly nodeSets?: readonly string[];
}

const VARIABLES = {
  State: { dataType: DataType.String, value: "NotExecuting" },
  Program: { dataType: DataType.String, value: "BRACKET.NC" },
  SpindleTemperature: { dataType: DataType.Double, value: 20 },
  /** The only variable without history. */
  FeedOverride: { dataType: DataType.Double, value: 100 },
} as const;

export interface Mill {
  readonly server: OPCUAServer;
  set(name: keyof typeof VARIABLES, value: string | number): Date;
  /** Adds a variable with history. The result sets its value, and returns the source timestamp. */
  addVariable(
    name: string,
    dataType: string | UAVariable["dataType"],
    initial: VariantLike,
  ): (value: VariantLike, status?: StatusCode) => Date;
  stop(): Promise<void>;
}

function createServer({ port, directory, trustsEveryClient = true, ...options }: MillOptions): OPCUAServer {
  const isUnsecured = options.weakMode === MessageSecurityMode.None;
  const { Basic256Sha256, Aes128_Sha256_RsaOaep, Aes256_Sha256_RsaPss } = SecurityPolicy;
  return new OPCUAServer({
    port,
    host: "127.0.0.1",
    hostname: "127.0.0.1",
    nodeset_filename: [nodesets.standard, ...(options.nodeSets ?? [])],
    securityModes: [options.weakMode ?? MessageSecurityMode.SignAndEncrypt],
    securityPolicies: isUnsecured
      ? [SecurityPolicy.None]
      : [Basic256Sha256, Aes128_Sha256_RsaOaep, Aes256_Sha256_RsaPss],
    allowAnonymous: options.weakMode !== undefined,
    userManager: {
      isValidUser: (name: string, password: string) =>
        name === MILL_USER.name && password === MILL_USER.password,
    },
    // A killed gateway leaves its session open until that times out.
    serverCapabilities: { maxSessions: 100, minSupportedSampleRate: 0 },
    serverCertificateManager: new OPCUACertificateManager({
      rootFolder: join(directory, "pki"),
      automaticallyAcceptUnknownCertificate: trustsEveryClient,
    }),
    userCertificateManager: new OPCUACertificateManager({ rootFolder: join(directory, "user-pki") }),
  });
}

export async function startMill(options: MillOptions): Promise<Mill> {
  const { directory, historyValues = 100_000 } = options;
  mkdirSync(directory, { recursive: true });
  const server = createServer(options);
  await server.initialize();
  const { addressSpace } = server.engine;
  if (addressSpace === null) throw new Error("the server has no address space");
  const namespace = addressSpace.registerNamespace("urn:example:mill");
  const mill = namespace.addObject({ organizedBy: addressSpace.rootFolder.objects, browseName: "Mill" });
  let lastMs = 0;
  const addVariable: Mill["addVariable"] = (name, dataType, initial) => {
    const ids = { browseName: name, nodeId: `s=${name}` };
    const variable = namespace.addVariable({
      componentOf: mill,
      ...ids,
      dataType,
      valueRank: initial.arrayType === VariantArrayType.Array ? 1 : -1,
      minimumSamplingInterval: 0,
    });
    if (name !== "FeedOverride")
      addressSpace.installHistoricalDataNode(variable, { maxOnlineValues: historyValues });
    const set = (value: VariantLike, status: StatusCode = StatusCodes.Good) => {
      lastMs = Math.max(Date.now(), lastMs + 1);
      variable.setValueFromSource(new Variant(value), status, new Date(lastMs));
      return new Date(lastMs);
    };
    set(initial);
    return set;
  };
  const setters = new Map(
    Object.entries(VARIABLES).map(([name, it]) => [name, addVariable(name, DataType[it.dataType], it)]),
  );
  await server.start();
  copyFileSync(server.certificateFile, join(directory, "server.pem"));
  return {
    server,
    addVariable,
    set: (name, value) => setters.get(name)?.({ dataType: VARIABLES[name].dataType, value }) ?? new Date(0),
    stop: () => server.shutdown(0),
  };
}
