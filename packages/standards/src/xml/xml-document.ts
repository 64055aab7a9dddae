/** Reads an untrusted XML document into a tree of bounded size. */
import { InputError } from "@touchmark/client";
import { parser as createParser } from "sax";

const DEPTH_MAX = 64;
const ELEMENTS_MAX = 500_000;
const ATTRIBUTES_MAX = 64;
/** The XML declaration, which names the encoding, fits in this many bytes. */
const DECLARATION_BYTES_MAX = 128;

export interface XmlElement {
  /** Without a namespace prefix. */
  readonly name: string;
  readonly attributes: ReadonlyMap<string, string>;
  readonly children: readonly XmlElement[];
  /** The element's own text, without surrounding whitespace. */
  readonly text: string;
  readonly line: number;
}

interface OpenElement extends XmlElement {
  readonly attributes: Map<string, string>;
  readonly children: XmlElement[];
  text: string;
}

/** An error at one line of a file or of a server's response. */
export function malformedInput(source: string, line: number, problem: string, advice: string): InputError {
  return new InputError(`${source}, line ${line}: ${problem}`, advice, "MALFORMED_INPUT");
}

function encodingOf(bytes: Uint8Array): string {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return "utf-16le";
  if (bytes[0] === 0xfe && bytes[1] === 0xff) return "utf-16be";
  const declaration = new TextDecoder().decode(bytes.subarray(0, DECLARATION_BYTES_MAX));
  return /^<\?xml[^>]*encoding=["'](?:iso-8859-1|windows-1252)/i.test(declaration) ? "windows-1252" : "utf-8";
}

/** Returns the root element. `source` names the document in errors. The caller bounds the size of `bytes`. */
export function parseXml(source: string, bytes: Uint8Array): XmlElement {
  const parser = createParser(true, { strictEntities: true });
  const fail = (problem: string): never => {
    throw malformedInput(source, parser.line + 1, problem, "Check that the XML document is complete.");
  };
  const roots: XmlElement[] = [];
  const open: OpenElement[] = [];
  let count = 0;
  parser.onerror = (error) => fail(`malformed XML: ${error.message.split("\n")[0]}`);
  // Entities can exhaust memory or read files.
  parser.ondoctype = () => fail("<!DOCTYPE> is not allowed");
  parser.onsgmldeclaration = () => fail("declarations such as <!ENTITY> are not allowed");
  parser.onopentagstart = (tag) => {
    if (open.length === DEPTH_MAX) fail(`elements are nested more than ${DEPTH_MAX} deep`);
    if (++count > ELEMENTS_MAX) fail(`there are more than ${ELEMENTS_MAX} elements`);
    const name = tag.name.slice(tag.name.indexOf(":") + 1);
    const element: OpenElement = {
      name,
      attributes: new Map(),
      children: [],
      text: "",
      line: parser.line + 1,
    };
    (open.at(-1)?.children ?? roots).push(element);
    open.push(element);
  };
  parser.onattribute = ({ name, value }) => {
    const attributes = open.at(-1)?.attributes.set(name, value);
    if ((attributes?.size ?? 0) > ATTRIBUTES_MAX) {
      fail(`an element has more than ${ATTRIBUTES_MAX} attributes`);
    }
  };
  const addText = (text: string) => {
    const element = open.at(-1);
    if (element !== undefined) element.text += text;
  };
  parser.ontext = addText;
  parser.oncdata = addText;
  parser.onclosetag = () => {
    const element = open.pop();
    if (element !== undefined) element.text = element.text.trim();
  };
  parser.write(new TextDecoder(encodingOf(bytes)).decode(bytes)).close();
  return roots[0] ?? fail("the document is empty");
}

const SCANNED_CHILDREN_MAX = 32;
/** Many elements can refer to one element with many children, and must not each scan them. */
const childIndexes = new WeakMap<XmlElement, ReadonlyMap<string, readonly XmlElement[]>>();

function firstChild(parent: XmlElement, name: string): XmlElement | undefined {
  const { children } = parent;
  if (children.length <= SCANNED_CHILDREN_MAX) return children.find((it) => it.name === name);
  const index = childIndexes.get(parent) ?? Map.groupBy(children, (it) => it.name);
  childIndexes.set(parent, index);
  return index.get(name)?.[0];
}

/** Follows a path of element names, and takes the first match at each level. */
export function childAt(element: XmlElement | undefined, ...path: readonly string[]): XmlElement | undefined {
  return path.reduce((parent, name) => parent && firstChild(parent, name), element);
}

/** The elements with this name at any depth, in document order. Matches are not searched further. */
export function descendants(element: XmlElement | undefined, name: string): readonly XmlElement[] {
  return element?.children.flatMap((it) => (it.name === name ? [it] : descendants(it, name))) ?? [];
}
