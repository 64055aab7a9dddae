/** The static passport. `touchmark unit passport-page` puts this script and its configuration in one file. */

import {
  parsePassportSubject,
  STATIC_CONFIG_ID,
  type StaticPassportConfig,
  staticPassportConfig,
} from "@touchmark/client/light";
import { digitalLinkIn, setNotation } from "@touchmark/client/text";
import { fromJson, idToText, isRejection } from "@touchmark/core";
import { unitUrl } from "@touchmark/standards";
import { render } from "preact";
import { useEffect, useMemo, useState } from "preact/hooks";
import { withTrustStore } from "../network/trust-store.ts";
import { PAGE_NOTATION } from "../ui/notation.ts";
import { Notice } from "../ui/notice.tsx";
import { applyTheme } from "../ui/theme.tsx";
import { DisclosurePage } from "./disclosure-page.tsx";
import { Frame } from "./frame.tsx";
import { PassportRouter } from "./passport-router.tsx";
import type { Site } from "./site.ts";
import { SourcePicker } from "./source-picker.tsx";

function siteOf({ trusted, nodes: [node] }: StaticPassportConfig): Site {
  const isHosted = location.protocol !== "file:";
  const hrefOf: Site["hrefOf"] = (unit) => `#${idToText("unit", unit)}`;
  const publicUrlOf: Site["publicUrlOf"] = (product) =>
    isHosted ? `${location.origin}${location.pathname}${hrefOf(product.id)}` : node && unitUrl(node, product);
  return { kind: "static", trusted, hrefOf, publicUrlOf };
}

function StaticPassport({ config }: { readonly config: StaticPassportConfig }) {
  const [id, setId] = useState(location.hash.slice(1));
  const [nodes, setNodes] = useState(config.nodes);
  const [file, setFile] = useState<File>();

  useEffect(() => {
    const follow = (): void => {
      setId(location.hash.slice(1));
      setFile(undefined);
      scrollTo(0, 0);
    };
    addEventListener("hashchange", follow);
    return () => removeEventListener("hashchange", follow);
  }, []);

  const subject = useMemo(() => parsePassportSubject(id) ?? digitalLinkIn(id), [id]);
  const chooseNode = (url: string): void => {
    setNodes([url]);
    setFile(undefined);
  };
  const chooseFile = (chosen: File | undefined): void => {
    setFile(chosen);
    scrollTo(0, 0);
  };

  return (
    <>
      <PassportRouter
        site={siteOf(config)}
        loadDisclosurePage={() => Promise.resolve(DisclosurePage)}
        {...{ id, subject, nodes, file }}
        onOpen={(text) => location.assign(`#${text}`)}
      />
      <SourcePicker node={nodes[0] ?? ""} onNode={chooseNode} onFile={chooseFile} />
    </>
  );
}

const pinned = fromJson(
  staticPassportConfig,
  JSON.parse(document.getElementById(STATIC_CONFIG_ID)?.textContent ?? "null"),
);
applyTheme();
setNotation(PAGE_NOTATION);
render(
  <Frame>
    {isRejection(pinned) ? (
      <Notice
        tone="danger"
        title="This file has no valid list of validators, so it cannot verify a passport."
      />
    ) : (
      <StaticPassport config={{ ...pinned, trusted: withTrustStore(pinned.trusted) }} />
    )}
  </Frame>,
  document.getElementById("root") ?? document.body,
);
