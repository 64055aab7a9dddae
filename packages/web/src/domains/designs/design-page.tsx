import { InputError } from "@touchmark/client";
import { bytesSource, formatShare, UNLISTED_PART_TITLE } from "@touchmark/client/files";
import { readAttachment } from "@touchmark/client/light";
import { formatSize } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { type Attachment, designVersions } from "@touchmark/state";
import * as designTasks from "@touchmark/tasks/designs";
import { imagesAmong, tasksIn } from "@touchmark/tasks/internal";
import { DESIGN_SPECIFICATION, readDesignPage } from "@touchmark/tasks/internal/designs";
import { validCertificates } from "@touchmark/tasks/internal/identity";
import { BadgeCheck } from "lucide-preact";
import type { ComponentChildren } from "preact";
import { useRoute } from "preact-iso";
import { useRead } from "../../account/reads.tsx";
import { useSlot } from "../../declarations/slot.ts";
import { readModelInWorker } from "../../models/examine-model.ts";
import { valueOfLoad } from "../../network/use-load.ts";
import { factsOf } from "../../reads/read-view.tsx";
import { Confidential } from "../../records/confidential.tsx";
import { AttachedImage, DesignImage } from "../../records/designs/design-image.tsx";
import { parseId } from "../../records/ids.ts";
import { CopyableId, ParticipantLink } from "../../records/links.tsx";
import { PreviewColour } from "../../records/preview-colour.ts";
import { WarningNotices } from "../../records/warnings.tsx";
import { RecordTasks } from "../../tasks/task-controls.tsx";
import { Badge } from "../../ui/badge.tsx";
import { Card } from "../../ui/card.tsx";
import { Details, lines } from "../../ui/details.tsx";
import { Disclosure } from "../../ui/disclosure.tsx";
import { Notice } from "../../ui/notice.tsx";
import { Page } from "../../ui/page.tsx";
import { Redirect } from "../../ui/redirect.ts";
import { Loaded } from "../../ui/states.tsx";
import { Time } from "../../ui/time.tsx";
import { geometryDetails } from "../../viewer/geometry-details.ts";
import { LoadingModel, ModelViewer } from "../../viewer/model-viewer.tsx";
import { Authorship } from "./authorship.tsx";
import { BillCard } from "./bill-card.tsx";
import { catalogueName } from "./catalogue-name.ts";
import { DesignFile } from "./design-file.tsx";
import { Lineage } from "./design-lineage.tsx";
import { Offers, OrderCard, OtherWaysToOrder, RoyaltyCard, useOffers } from "./design-offers.tsx";
import type { DesignView } from "./design-view.ts";
import { Gallery } from "./gallery.tsx";
import { PolicyBadge } from "./policies.tsx";
import { type BuyingParts, DESIGN_BUYING, DESIGN_TASKS } from "./slots.ts";

/** The notices about authorship have the buttons of the other two. */
const TASKS = tasksIn(designTasks).filter(
  (it) => it !== designTasks.appealContest && it !== designTasks.confirmAuthorship,
);
const PREVIEW_BYTES_MAX = 64 * 2 ** 20;

export function DesignPage() {
  const { version: idText = "" } = useRoute().params;
  const load = useRead(
    async (client): Promise<DesignView> => {
      const id = parseId("vers", idText);
      const page = await readDesignPage(client, id);
      return { id, idText, page, title: page.metadata?.title ?? "Untitled design" };
    },
    [idText],
  );

  const back = { href: "/", label: catalogueName() };
  const view = valueOfLoad(load);
  if (view?.page.version.part) return <Redirect to={`/records/${view.idText}`} />;
  if (view?.page.version.status === "UNLISTED") {
    return (
      <Page title={UNLISTED_PART_TITLE} back={back}>
        <Notice>A customer ordered this part from their own file. Nothing else about it is public.</Notice>
      </Page>
    );
  }

  const byline = view && (
    <>
      by <ParticipantLink id={view.page.design.owner} />
    </>
  );
  return (
    <Page title={view?.title ?? "Design"} description={byline} back={back}>
      <Loaded load={load}>{(it) => <Sections {...it} onDone={load.reload} />}</Loaded>
    </Page>
  );
}

type SectionsProps = DesignView & { readonly onDone: () => void };

function Sections(view: SectionsProps) {
  const offers = useOffers(view);
  const sections = useSlot(DESIGN_BUYING);
  if (view.page.version.status === "RETIRED") return <Layout view={view} />;

  const withPrices = (parts: BuyingParts) => (
    <Layout view={view} {...parts} other={<OtherWaysToOrder {...view} offers={offers} />} />
  );
  const withoutPrices = (notice?: ComponentChildren) => (
    <Layout
      view={view}
      buying={[notice, <OrderCard {...view} offers={offers} />]}
      other={<Offers {...view} offers={offers} />}
    />
  );

  return (
    <Loaded load={sections}>
      {([Buying]) =>
        Buying ? (
          <Buying view={view} withPrices={withPrices} withoutPrices={withoutPrices} />
        ) : (
          withoutPrices()
        )
      }
    </Loaded>
  );
}

interface LayoutProps extends BuyingParts {
  readonly view: SectionsProps;
  /** Further ways to order. */
  readonly other?: ComponentChildren;
}

function Layout({ view, buying, makers, other, colour = "" }: LayoutProps) {
  const added = valueOfLoad(useSlot(DESIGN_TASKS));
  return (
    <>
      <WarningNotices of={view.idText} />
      <StatusNotices {...view} />
      <div class="design-layout">
        <div class="design-column">
          <PreviewColour.Provider value={colour}>
            <DesignGallery {...view} />
          </PreviewColour.Provider>
          {makers}
          <About {...view} />
          <BillCard id={view.id} bill={view.page.bill} />
          <Specification {...view} />
          {other}
        </div>
        <div class="design-column">
          {buying && <div class="design-buying stack">{buying}</div>}
          <RoyaltyCard {...view} />
          <DesignFile {...view} />
          <Lineage {...view} />
          <div class="row">
            {added && (
              <RecordTasks
                small
                tasks={[...TASKS, ...added]}
                entity={designVersions}
                id={view.id}
                record={view.page.version}
                onDone={view.onDone}
              />
            )}
          </div>
        </div>
      </div>
    </>
  );
}

function StatusNotices(view: SectionsProps) {
  const { version, design } = view.page;
  return (
    <>
      {version.status === "RETIRED" && (
        <Notice tone="warning" title="This version is retired">
          It can no longer be ordered or remixed.
        </Notice>
      )}
      <Authorship {...view} />
      {version.seq < design.seq && (
        <Notice>
          This is version {version.seq} of {design.seq}.{" "}
          <a href={`/designs/${idToText("vers", design.head)}`}>See the newest version</a>
        </Notice>
      )}
    </>
  );
}

function DesignGallery({ id, title, page: { files, metadata, version } }: DesignView) {
  const content = files.find((it) => it.role === "content");
  const hasModel = version.policy === "open" && content !== undefined && metadata?.geometry !== undefined;
  const images = imagesAmong(files, metadata).map((image) => (alt: string) => (
    <AttachedImage image={image} alt={alt} />
  ));
  return (
    <div class="card gallery-card">
      {images.length === 0 && !hasModel ? (
        <DesignImage version={id} />
      ) : (
        <Gallery
          title={title}
          images={images}
          model={
            hasModel && <OpenModel file={content} name={`model.${metadata.file.format}`} title={title} />
          }
        />
      )}
    </div>
  );
}

function OpenModel({
  file,
  name,
  title,
}: {
  readonly file: Attachment;
  readonly name: string;
  readonly title: string;
}) {
  const source = useRead(
    async (client) => {
      const bytes = await readAttachment(client, file, PREVIEW_BYTES_MAX);
      if (bytes !== undefined) return bytesSource(bytes);
      throw new InputError(
        `the file is larger than ${formatSize(PREVIEW_BYTES_MAX)}`,
        "Download it to view it.",
      );
    },
    [file],
  );
  const loading = (
    <div class="model-viewer">
      <LoadingModel />
    </div>
  );
  return (
    <Loaded load={source} loading={loading}>
      {(it) => <ModelViewer name={name} source={it} read={readModelInWorker} label={`3D view of ${title}`} />}
    </Loaded>
  );
}

function Description({ text }: { readonly text: string }) {
  if (text === "") return <p class="muted">The designer gave no description.</p>;
  return (
    <p class="prose" dir="auto">
      {text}
    </p>
  );
}

function About({ page: { metadata, files } }: DesignView) {
  const listing = files.find((it) => it.role === "listing");
  const { description = "", tags = [] } = metadata ?? {};

  return (
    <Card title="About this design">
      {listing ? (
        <Confidential find={() => listing.file} label="Show the confidential title and description" />
      ) : (
        <Description text={description} />
      )}
      {tags.length > 0 && (
        <ul class="row" aria-label="Tags">
          {tags.map((tag) => (
            <li>
              <a class="tag" href={`/?${new URLSearchParams({ tag })}`}>
                {tag}
              </a>
            </li>
          ))}
        </ul>
      )}
    </Card>
  );
}

function Specification({ id, idText, page }: DesignView) {
  const { version, metadata } = page;
  const certificates = valueOfLoad(
    useRead((client) => validCertificates(client, { kind: "version", id }, "Design"), [idText]),
  );
  const certified = certificates?.map(({ standard, issuer }) => (
    <div class="row">
      <Badge tone="success">
        <BadgeCheck size={12} /> {standard}
      </Badge>
      {issuer && (
        <span>
          by <ParticipantLink id={issuer} />
        </span>
      )}
    </div>
  ));

  const shares = version.authors.map(({ payee, bps }) => [
    <ParticipantLink id={payee} />,
    ` (${formatShare(bps)})`,
  ]);
  return (
    <Card
      title="Specification"
      details={[
        ...geometryDetails(metadata?.geometry),
        ...factsOf(DESIGN_SPECIFICATION, page, shares.length > 1 ? [] : ["authors"]),
        ["Certified to", certified !== undefined && certified.length > 0 && certified],
        ["Royalty shares", shares.length > 1 && lines(shares)],
        ["Access to the file", <PolicyBadge policy={version.policy} />],
        ["Published", <Time value={version.claimedAt} />],
      ]}
    >
      <Disclosure summary="Details">
        <div class="disclosed">
          <Details items={[[`Version ${version.seq}`, <CopyableId kind="vers" id={id} />]]} />
        </div>
      </Disclosure>
    </Card>
  );
}
