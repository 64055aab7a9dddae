/** The passport that a node serves at /p/{unit or seal id}. */
import { type AuthenticitySubject, idToText, parseSubject, passportUrl } from "@touchmark/client";
import { render } from "preact";
import { loadNetwork, network } from "../network/network.ts";
import { takeOwnScan } from "../network/own-scan.ts";
import { ErrorNotice } from "../ui/states.tsx";
import { applyTheme } from "../ui/theme.tsx";
import { Frame } from "./frame.tsx";
import { IdLookup } from "./lookup.tsx";
import { ModelButton } from "./model-button.tsx";
import { PassportPage } from "./passport-page.tsx";
import type { Site } from "./site.ts";

function subjectOf(text: string): AuthenticitySubject | undefined {
  const subject = parseSubject(text);
  if (subject === undefined || "unit" in subject) return subject;
  const challenge = takeOwnScan(subject.seal);
  return challenge === undefined ? subject : { ...subject, challenge };
}

async function content() {
  await loadNetwork();
  const text = location.pathname.split("/")[2] ?? "";
  const subject = subjectOf(text);
  if (subject === undefined) return <IdLookup given={text} onOpen={(id) => location.assign(`/p/${id}`)} />;
  const site: Site = {
    kind: "node",
    trusted: network().trusted,
    hrefOf: (unit) => `/p/${idToText("unit", unit)}`,
    publicUrlOf: (unit) => passportUrl(location.origin, unit),
    Model: ModelButton,
  };
  return <PassportPage site={site} request={{ subject, nodes: [location.origin] }} />;
}

applyTheme();
const page = await content().catch((error: unknown) => <ErrorNotice error={error} />);
render(<Frame home="/">{page}</Frame>, document.getElementById("root") ?? document.body);
