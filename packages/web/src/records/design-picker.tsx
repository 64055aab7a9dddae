import { searchDesigns } from "@touchmark/api";
import { idToText } from "@touchmark/core";
import { SearchX } from "lucide-preact";
import { useState } from "preact/hooks";
import { useRead } from "../account/reads.tsx";
import { Card } from "../ui/card.tsx";
import { TextField } from "../ui/forms/fields.tsx";
import { Empty, Loaded } from "../ui/states.tsx";
import { DesignImage } from "./design-image.tsx";
import { DesignTitle } from "./links.tsx";

const RESULTS_MAX = 8;

/** Finds a design, and links each result to the page that `hrefOf` returns. */
export function DesignPicker({ hrefOf }: { readonly hrefOf: (version: string) => string }) {
  const [text, setText] = useState("");
  const found = useRead(
    (client) => client.api.call(searchDesigns, { q: text.trim(), limit: RESULTS_MAX }),
    [text],
  );
  return (
    <Card title="Choose a design">
      <TextField label="Search designs" type="search" value={text} onChange={setText} />
      <Loaded load={found}>
        {({ items }) =>
          items.length === 0 ? (
            <Empty icon={SearchX} title="No design matches" />
          ) : (
            <ul class="items">
              {items.map(({ version }) => (
                <li key={idToText("vers", version)}>
                  <a class="goods" href={hrefOf(idToText("vers", version))}>
                    <DesignImage version={version} />
                    <DesignTitle version={version} />
                  </a>
                </li>
              ))}
            </ul>
          )
        }
      </Loaded>
    </Card>
  );
}
