import { InputError } from "@touchmark/client";
import { blobSource, formatShare } from "@touchmark/client/files";
import { extensionOf } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { designVersions, type Version } from "@touchmark/state";
import type { Found, TaskClient } from "@touchmark/tasks";
import { createDesign, mayRemix } from "@touchmark/tasks/designs";
import { PencilRuler } from "lucide-preact";
import { useLocation } from "preact-iso";
import { useRead } from "../account/reads.ts";
import { SignedIn } from "../account/signed-in.tsx";
import { valueOfLoad } from "../network/use-load.ts";
import { useCurrencyCodes } from "../records/currencies.ts";
import { parseId } from "../records/ids.ts";
import { Money } from "../records/money.tsx";
import { useStartTask } from "../tasks/task-controls.tsx";
import { Button } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { Form } from "../ui/forms/form.tsx";
import { useForm } from "../ui/forms/use-form.ts";
import { Notice } from "../ui/notice.tsx";
import { Page } from "../ui/page.tsx";
import { EmptyCard, Loaded } from "../ui/states.tsx";
import { capitalize } from "../ui/text.ts";
import { DesignRow } from "./design-lineage.tsx";
import { PartFields } from "./part-fields.tsx";
import { ListingFields, ProductionFields, TermsFields } from "./publish-fields.tsx";
import { FileFields, usePublishFiles } from "./publish-files.tsx";
import { entriesOf, INITIAL_VALUES, type PublishValues } from "./publish-values.ts";

type Parent = Found<"vers", Version>;

export function PublishPage() {
  const { remix } = useLocation().query;
  const noRole = (
    <EmptyCard icon={PencilRuler} title="Only designers can publish">
      Ask a registrar to give you the designer role.
    </EmptyCard>
  );
  return (
    <Page
      narrow
      title={remix ? "Publish a remix" : "Publish a design"}
      description="Earn a royalty on every unit that is made."
    >
      <SignedIn to="publish a design">
        {(me) => (me.roles.includes("designer") ? <Preparation key={remix} remix={remix} /> : noRole)}
      </SignedIn>
    </Page>
  );
}

async function readParent(client: TaskClient, text: string): Promise<Parent> {
  const id = parseId("vers", text);
  const record = await client.require(designVersions, id);
  if (record.status !== "LIVE")
    throw new InputError("this version can no longer be remixed", "Choose another design.");
  if (await mayRemix(client, id, record)) return { id, record };
  throw new InputError(
    "you may not remix this design",
    record.remix === "approval"
      ? "Ask its owner to approve you under My designs."
      : "Its owner does not allow remixes.",
  );
}

function Preparation({ remix }: { readonly remix: string | undefined }) {
  const codes = useCurrencyCodes();
  const parent = useRead(async (client) => (remix ? await readParent(client, remix) : undefined), [remix]);
  return (
    <Loaded load={parent}>
      {(it) => (
        <Loaded load={codes}>
          {(all) => <PublishForm parent={it} currencies={it ? [it.record.currency] : all} />}
        </Loaded>
      )}
    </Loaded>
  );
}

function titleOf(fileName: string): string {
  return capitalize(
    fileName
      .replace(/\.[^.]*$/, "")
      .replace(/[_-]+/g, " ")
      .trim(),
  );
}

function PublishForm({
  parent,
  currencies,
}: {
  readonly parent: Parent | undefined;
  readonly currencies: readonly string[];
}) {
  const { route } = useLocation();
  const [files, start] = [usePublishFiles(), useStartTask()];
  const [values, bind] = useForm<PublishValues>({ ...INITIAL_VALUES, currency: currencies[0] ?? "" });
  const form = { values, bind };
  const isMeasured = valueOfLoad(files.model)?.geometry !== undefined;
  const choose = (file: File): void => {
    if (values.title === titleOf(files.file?.name ?? "") || values.title === "")
      bind("title").onChange(titleOf(file.name));
    files.choose(file);
  };
  const publish = () => {
    const images = files.images.map((it, at) => ({
      name: `picture-${at + 1}.${extensionOf(it.type)}`,
      source: blobSource(it),
    }));
    const parents = parent && idToText("vers", parent.id);
    return start(
      createDesign,
      { ...entriesOf(values, isMeasured), file: files.file, images, parents },
      {
        provide: () => ({ confirmsTerms: true }),
        onDone: ({ fields }) => route(`/designs/${fields?.["version"]}`),
      },
    );
  };
  return (
    <Form onSubmit={publish}>
      {parent && <Original {...parent} />}
      <FileFields files={files} onChoose={choose} />
      <ListingFields {...form} />
      <TermsFields {...form} currencies={currencies} />
      <ProductionFields {...form} isMeasured={isMeasured} />
      <PartFields {...bind("parts")} />
      <Notice tone={values.policy === "open" ? "warning" : "info"}>
        {values.policy === "open"
          ? "Anyone will be able to download the file. This cannot be undone."
          : "The file is encrypted in this browser before it is uploaded. Its name, size and pictures are public."}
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
