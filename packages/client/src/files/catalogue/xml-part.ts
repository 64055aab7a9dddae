/**
 * Parses an XML part of a 3MF or XLSX file as a stream. The parser is not hardened against malicious input, so
 * this file bounds everything that it keeps in memory and rejects document type declarations.
 */
import { parser as createParser, type QualifiedTag } from "sax";
import { ModelDefect, quote } from "./model-defect.ts";
import type { ZipArchive } from "./zip-archive.ts";

const DEPTH_MAX = 32;
const ATTRIBUTES_MAX = 64;
/** Slicers store painted colours in long attributes. */
const TOKEN_LENGTH_MAX = 2 ** 20;

export type XmlElement = QualifiedTag;

export interface XmlHandler {
  open(element: XmlElement): void;
  text?(text: string): void;
  close?(): void;
}

export function attributeOf(element: XmlElement, name: string): string | undefined {
  return element.attributes[name]?.value;
}

export function requireAttribute(element: XmlElement, name: string): string {
  const value = attributeOf(element, name);
  if (value === undefined) throw new ModelDefect(`<${element.local}> has no attribute "${name}"`);
  return value;
}

export async function parseXmlPart(archive: ZipArchive, key: string, handler: XmlHandler): Promise<void> {
  const options = { strictEntities: true, maxTagDepth: DEPTH_MAX, maxBufferLength: TOKEN_LENGTH_MAX };
  const parser = createParser(true, { ...options, xmlns: true });
  let attributes = 0;
  parser.onerror = (cause) => {
    throw new ModelDefect(`the XML is malformed: ${quote(cause.message.split("\n")[0] ?? "")}`, { cause });
  };
  parser.ondoctype = rejectDeclaration;
  parser.onsgmldeclaration = rejectDeclaration;
  parser.onopentagstart = () => {
    attributes = 0;
  };
  const countAttribute = () => {
    if (++attributes > ATTRIBUTES_MAX) {
      throw new ModelDefect(`an element has more than ${ATTRIBUTES_MAX} attributes`);
    }
  };
  parser.onattribute = countAttribute;
  // The parser reports attributes only at the end of a tag, so the distance between tags is bounded as well.
  let bytesSinceTag = 0;
  parser.onopentag = (element) => {
    bytesSinceTag = 0;
    handler.open(element);
  };
  parser.onclosetag = () => handler.close?.();
  parser.ontext = (text) => handler.text?.(text);
  parser.oncdata = parser.ontext;
  const locating = (parse: () => void) => {
    try {
      parse();
    } catch (cause) {
      if (!(cause instanceof ModelDefect)) throw cause;
      throw new ModelDefect(`${quote(key)}, line ${parser.line + 1}: ${cause.message}`, { cause });
    }
  };
  const decoder = new TextDecoder("utf-8", { fatal: true });
  const decode = (chunk?: Uint8Array) => {
    try {
      return decoder.decode(chunk, { stream: chunk !== undefined });
    } catch (cause) {
      throw new ModelDefect("the part is not UTF-8", { cause });
    }
  };
  await archive.read(key, (chunk) =>
    locating(() => {
      if (bytesSinceTag > TOKEN_LENGTH_MAX) {
        throw new ModelDefect(`a tag or text exceeds ${TOKEN_LENGTH_MAX} bytes`);
      }
      bytesSinceTag += chunk.length;
      parser.write(decode(chunk));
    }),
  );
  locating(() => parser.write(decode()).close());
}

function rejectDeclaration(): never {
  throw new ModelDefect(
    "the format forbids <!DOCTYPE> and <!ENTITY>, because entities can exhaust memory or read files",
  );
}
