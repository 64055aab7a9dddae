import { findVersions } from "@touchmark/tasks/internal/views";
import { SearchX } from "lucide-preact";
import { useState } from "preact/hooks";
import { useRead } from "../../account/reads.tsx";
import { Card } from "../../ui/card.tsx";
import { TextField } from "../../ui/forms/fields.tsx";
import { Empty, Loaded } from "../../ui/states.tsx";
import { parseId } from "../ids.ts";
import { DesignTitle } from "../links.tsx";
import { DesignImage } from "./design-image.tsx";

const RESULTS_MAX = 8;

/** Finds a design, and links each result to the page that `hrefOf` returns. */
export function DesignPicker({ hrefOf }: { readonly hrefOf: (version: string) => string }) {
  const [text, setText] = useState("");
  const found = useRead((client) => findVersions(client, text.trim(), RESULTS_MAX), [text]);
  return (
    <Card title="Choose a design">
      <TextField label="Search designs" type="search" value={text} onChange={setText} />
      <Loaded load={found}>
        {(items) =>
          items.length === 0 ? (
            <Empty icon={SearchX} title="No design matches" />
          ) : (
            <ul class="items">
              {items.map((id) => (
                <li key={id}>
                  <a class="goods" href={hrefOf(id)}>
                    <DesignImage version={parseId("vers", id)} />
                    <DesignTitle version={parseId("vers", id)} />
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
