import { InputError } from "@touchmark/client";
import { blobSource, formatShare } from "@touchmark/client/files";
import { extensionOf } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { designVersions, type Version } from "@touchmark/state";
import type { Found, TaskClient } from "@touchmark/tasks";
import { createDesign, mayRemix } from "@touchmark/tasks/internal/designs";
import { PencilRuler } from "lucide-preact";
import { useState } from "preact/hooks";
import { useLocation } from "preact-iso";
import { useActingConnection } from "../../account/account.ts";
import { Read } from "../../account/reads.tsx";
import { SignedIn } from "../../account/signed-in.tsx";
import { isEnabled } from "../../declarations/registry.ts";
import { parseId } from "../../records/ids.ts";
import { Money } from "../../records/money.tsx";
import { useStartTask } from "../../tasks/task-controls.tsx";
import { useTaskFields } from "../../tasks/task-fields.tsx";
import { Button, ButtonLink } from "../../ui/button.tsx";
import { Card } from "../../ui/card.tsx";
import { Disclosure } from "../../ui/disclosure.tsx";
import { DecimalField, RadioGroup } from "../../ui/forms/fields.tsx";
import { Form } from "../../ui/forms/form.tsx";
import { Notice } from "../../ui/notice.tsx";
import { Page } from "../../ui/page.tsx";
import { EmptyCard } from "../../ui/states.tsx";
import { capitalize } from "../../ui/text.ts";
import { Conversation } from "../messages/conversation.tsx";
import { DesignRow } from "./design-lineage.tsx";
import { LICENCES, POLICIES, REMIX_RULES } from "./policies.tsx";
import { FileFields, usePublishFiles } from "./publish-files.tsx";

type Parent = Found<"vers", Version>;

const TERMS = ["currency", "price", "accessFee", "remix", "remixBps", "licence"];

export function PublishPage() {
  const { remix } = useLocation().query;
  const form = (
    <Read key={remix} read={async (client) => (remix ? await readParent(client, remix) : undefined)}>
      {(it) => <PublishForm parent={it} />}
    </Read>
  );
  const registrar = useActingConnection()?.record.registrar;
  const noRole = (
    <>
      <EmptyCard
        icon={PencilRuler}
        title="Become a designer to publish"
        actions={isEnabled("shop") && <ButtonLink href="/upload">Order your own part instead</ButtonLink>}
      >
        Designers earn royalties, so a registrar checks who they are before it gives them the role.
        {isEnabled("shop") && " You need no role to have your own model made."}
      </EmptyCard>
      {registrar && (
        <Conversation
          subject={{ kind: "application" }}
          peer={registrar}
          title="Ask your registrar for the designer role"
        />
      )}
    </>
  );
  return (
    <Page
      narrow
      title={remix ? "Publish a remix" : "Publish a design"}
      description="Earn a royalty on every unit that is made."
    >
      <SignedIn to="publish a design">{(me) => (me.roles.includes("designer") ? form : noRole)}</SignedIn>
    </Page>
  );
}

async function readParent(client: TaskClient, text: string): Promise<Parent> {
  const id = parseId("vers", text);
  const record = await client.require(designVersions, id);
  if (record.status !== "LIVE") {
    throw new InputError("this version can no longer be remixed", "Choose another design.");
  }
  if (await mayRemix(client, id, record)) return { id, record };
  throw new InputError(
    "you may not remix this design",
    record.remix === "approval"
      ? "Ask its owner to approve you under My designs."
      : "Its owner does not allow remixes.",
  );
}

/** A default title: the file's name without its extension, with spaces for dashes and underscores. */
function titleFromFileName(fileName: string): string {
  return capitalize(
    fileName
      .replace(/\.[^.]*$/, "")
      .replace(/[_-]+/g, " ")
      .trim(),
  );
}

function PublishForm({ parent }: { readonly parent: Parent | undefined }) {
  const { route } = useLocation();
  const files = usePublishFiles();
  const start = useStartTask();
  const [policy, setPolicy] = useState<Version["policy"]>("licensed");
  const [deviation, setDeviation] = useState("");

  const images = files.images.map((it, at) => ({
    name: `picture-${at + 1}.${extensionOf(it.type)}`,
    source: blobSource(it),
  }));
  const fields = useTaskFields(createDesign, {
    fixed: {
      policy,
      file: files.file,
      unit: files.size?.unit,
      images,
      withoutPicture: "true",
      parents: parent && idToText("vers", parent.id),
      ...(policy === "open" && { isDirect: "", accessFee: "" }),
      ...(policy !== "private" && { codeName: "" }),
      ...(parent && { currency: parent.record.currency }),
    },
    required: policy === "open" ? [] : ["price"],
    choices: { remix: REMIX_RULES, licence: LICENCES },
  });

  const choose = (file: File): void => {
    const title = [fields.entries["title"]].flat().join("");
    const isDefaultTitle = title === titleFromFileName(files.file?.name ?? "") || title === "";
    if (isDefaultTitle) fields.set("title", titleFromFileName(file.name));
    files.choose(file);
  };

  const isMeasured = files.size !== undefined;
  const sizeTolerance = isMeasured && deviation.trim() !== "" ? `±${deviation.trim()}mm` : [];
  const tolerances = [sizeTolerance, fields.entries["tolerances"] ?? []].flat();
  const publish = () =>
    start(
      createDesign,
      { ...fields.entries, tolerances },
      {
        onError: fields.showError,
        provide: () => ({ confirmsTerms: true }),
        onDone: (report) => route(`/designs/${report.fields["version"]}`),
      },
    );

  return (
    <Form onSubmit={publish}>
      {parent && <Original {...parent} />}
      <FileFields files={files} onChoose={choose} />
      <Card title="Listing" description="Others can read this part, unless a private design has a code name.">
        {fields.render("title", "description", "tags")}
      </Card>
      <Card title="Terms">
        <RadioGroup label="Access" options={POLICIES} value={policy} onChange={setPolicy} />
        {fields.render("isDirect", "codeName")}
        <div class="columns">{fields.render(...TERMS)}</div>
        <Disclosure summary="More terms" keepsContent>
          <div class="stack disclosed">
            {fields.render("licenceFile", "coAuthors", "remixFloor", "steps")}
          </div>
        </Disclosure>
      </Card>
      <Card
        title="Bill of materials"
        description="Optional. An order ships only when each unit has these materials and parts."
      >
        {fields.render("materials", "parts")}
      </Card>
      <Card title="Inspection" description="Optional. Inspectors check these tolerances.">
        {isMeasured && (
          <DecimalField
            label="Size tolerance (±)"
            unit="mm"
            hint="For example 0.2. It applies to the model's width, depth and height."
            value={deviation}
            onChange={setDeviation}
          />
        )}
        {fields.render("tolerances")}
      </Card>
      <Notice tone={policy === "open" ? "warning" : "info"}>
        {policy === "open"
          ? "Anyone will be able to download the file. This cannot be undone."
          : "The file is encrypted in this browser before it is uploaded. Without a code name, its name, size and pictures are not."}
      </Notice>
      <div>
        <Button submit variant="primary" disabled={files.isBlocked}>
          Publish
        </Button>
      </div>
    </Form>
  );
}

function Original({ id, record: { remixBps, minIn, currency } }: Parent) {
  return (
    <Card title="The original">
      <DesignRow version={id}>
        It gets {formatShare(remixBps)} of your royalty
        {minIn > 0 && (
          <>
            , and at least <Money amount={minIn} currency={currency} /> per unit
          </>
        )}
        .
      </DesignRow>
    </Card>
  );
}
