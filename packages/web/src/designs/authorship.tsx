/** A version's open contest, and the consent of a payee to be shown as its author. */

import { equalBytes, type Id } from "@touchmark/core";
import { appealContest, confirmAuthorship, describeContest } from "@touchmark/tasks/designs";
import { textDocument } from "@touchmark/tasks/files";
import { useState } from "preact/hooks";
import { useClient, useMe } from "../account/account.ts";
import { ActionButton, ActionPrompt } from "../account/action-controls.tsx";
import { ArbiterDraw } from "../governance/arbiter-draw.tsx";
import { useLoad, valueOfLoad } from "../network/use-load.ts";
import { TextArea } from "../ui/forms/fields.tsx";
import { Notice } from "../ui/notice.tsx";
import type { DesignView } from "./design-view.ts";

export function Authorship({ id, idText, page: { version, design, contest } }: DesignView) {
  const [client, me] = [useClient(), useMe()];
  const isAmong = (ids: readonly Id<"acct">[]) => me !== undefined && ids.some((it) => equalBytes(it, me.id));
  const describe = async () => contest && (await describeContest(client, contest));
  const state = valueOfLoad(useLoad(describe, [client, idText, contest?.until]));
  const payees = version.authors.map((it) => it.payee);
  const mayAppeal =
    contest?.ruling !== undefined &&
    contest.appeal === undefined &&
    isAmong(contest.ruling.upheld ? [design.owner, ...payees] : [contest.contester]);
  return (
    <>
      {version.status === "CONTESTED" && (
        <Notice tone="warning" title="Another participant claims to be the author">
          {state !== undefined && `Contested ${state}. `}Royalties are held until the contest ends.
          {contest !== undefined && <ArbiterDraw key={idText} of={{ kind: "contest", id }} />}
          {mayAppeal && <Appeal version={id} />}
        </Notice>
      )}
      {isAmong(version.unconfirmedAuthors) && (
        <Notice title="The publisher named you as an author">
          You are shown as an author only if you agree.
          <div class="row">
            <ActionButton
              small
              title="Confirm your authorship"
              success="You are now shown as an author."
              run={(it) => confirmAuthorship(it, { version: id })}
            >
              Show me as an author
            </ActionButton>
          </div>
        </Notice>
      )}
    </>
  );
}

function Appeal({ version }: { readonly version: Id<"vers"> }) {
  const [text, setText] = useState("");
  return (
    <div class="row">
      <ActionPrompt
        small
        buttonLabel="Appeal"
        title="Appeal the ruling"
        success="You appealed. The ruling stands unless a second arbiter reverses it."
        run={(client) =>
          appealContest(client, { version, reasons: text === "" ? undefined : textDocument(text) })
        }
      >
        <TextArea
          label="Reasons"
          hint="Stored encrypted, for the other side and the second arbiter. Leave this empty if you cannot store files."
          value={text}
          onChange={setText}
        />
      </ActionPrompt>
    </div>
  );
}
