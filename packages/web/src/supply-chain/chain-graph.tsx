import { type EdgeLabel, Graph, type GraphLabel, layout, type NodeLabel, type Point } from "@dagrejs/dagre";
import {
  type ChainBox,
  downstreamOf,
  groupSupplyChain,
  type SupplyChain,
} from "@touchmark/tasks/internal/production";
import { Maximize, ZoomIn, ZoomOut } from "lucide-preact";
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { Button } from "../ui/button.tsx";
import { formatCount, humanize } from "../ui/text.ts";
import { Flags, flagsOf, KINDS, stockText, totalText, unaccountedText } from "./chain-labels.tsx";
import { BoxDialog } from "./chain-tables.tsx";

/** In pixels. The heights match supply-chain.css. */
const BOX = { width: 184, height: 36, line: 16, flag: 22 };
const LABEL = { character: 7, height: 18 };
const SPACING = { ranksep: 36, nodesep: 16, marginx: 12, marginy: 16 };
/** The graph starts no smaller than `legible`, and scrolls instead. */
const ZOOM = { min: 0.3, legible: 0.8, max: 2, step: 1.25 };

function textsOf({ first, members, records }: ChainBox, chain: SupplyChain) {
  const isGroup = members.length > 1;
  const title = isGroup ? `${formatCount(members.length)} ${KINDS[first.kind].plural}` : first.name;
  const products = [...new Set(members.map((it) => it.product))].filter((it) => it && it !== title);

  const isComplete = chain.gaps.length === 0;
  // A trace reaches only the lots of an input that were used, and not the rest of its batch.
  const stock = isComplete && downstreamOf(chain, chain.roots).includes(first) ? stockText(records) : "";
  const hasNone =
    isComplete && first.kind === "customer" && !chain.deliveries.some((it) => members.includes(it.customer));

  // A subcontractor that has sent everything back is no customer.
  const kind = hasNone ? "Partner" : humanize(first.kind);
  const about = [!isGroup && kind, ...products].filter(Boolean).join(" · ");
  return {
    title,
    lines: [
      about || "Select to list them",
      hasNone ? "Kept nothing" : stock && `${stock} in stock`,
      unaccountedText(records),
    ].filter(Boolean),
  };
}

function curveThrough(points: readonly Point[]): string {
  const steps = points.map(({ x, y }, at) => {
    const last = points[at - 1];
    return last ? `C${last.x},${(last.y + y) / 2} ${x},${(last.y + y) / 2} ${x},${y}` : `M${x},${y}`;
  });
  return steps.join("");
}

function arrowText(movements: ReturnType<typeof groupSupplyChain>["arrows"][number]["movements"]): string {
  const [kind, other] = new Set(movements.map((it) => it.kind));
  if (other === undefined && (kind === "removed" || kind === "notAccepted")) return humanize(kind);
  if (movements.every((it) => it.quantity === 0)) return "Reversed or returned";

  const total = totalText(movements);
  if (other === undefined && kind === "cameBack") return total ? `${total} came back` : humanize(kind);

  const takenBack = totalText(movements.map(({ takenBack: quantity, unit }) => ({ quantity, unit })));
  return takenBack ? `${total}, ${takenBack} taken back` : total;
}

function layOut(chain: SupplyChain) {
  const grouped = groupSupplyChain(chain);
  const graph = new Graph<GraphLabel, NodeLabel, EdgeLabel>().setGraph({ ...SPACING });

  // The layout writes the positions into these objects.
  const boxes = grouped.boxes.map((box) => {
    const texts = textsOf(box, chain);
    const height = BOX.height + BOX.line * texts.lines.length + BOX.flag * flagsOf(box.records).length;
    const placed = { box, ...texts, width: BOX.width, height, x: 0, y: 0 };
    graph.setNode(box.first.key, placed);
    return placed;
  });

  const arrows = grouped.arrows.map(({ from, to, movements }) => {
    const text = arrowText(movements);
    const label: EdgeLabel = {
      width: LABEL.character * (text.length + 1),
      height: LABEL.height,
      labelpos: "c",
    };
    graph.setEdge(from.first.key, to.first.key, label);
    return { from, to, text, label };
  });

  layout(graph);

  /** The middle of the box's top or bottom, whichever faces the label. */
  const portOf = ({ first }: ChainBox, label: EdgeLabel): Point => {
    const { x = 0, y = 0, height } = graph.node(first.key);
    return { x, y: y + (Math.sign((label.y ?? 0) - y) * height) / 2 };
  };
  const { width = 0, height = 0 } = graph.graph();
  return {
    size: { width, height },
    // The tab order follows the goods.
    boxes: boxes.toSorted((a, b) => a.y - b.y || a.x - b.x),
    arrows: arrows.map((it) => {
      const between = it.label.points?.slice(1, -1) ?? [];
      return { ...it, path: curveThrough([portOf(it.from, it.label), ...between, portOf(it.to, it.label)]) };
    }),
  };
}

export function ChainGraph({ chain }: { readonly chain: SupplyChain }) {
  const { size, boxes, arrows } = useMemo(() => layOut(chain), [chain]);
  const frame = useRef<HTMLDivElement>(null);
  const [zoom, setZoom] = useState(1);
  const [frameWidth, setFrameWidth] = useState(size.width);
  const [open, setOpen] = useState<ChainBox>();
  const [active, setActive] = useState<ChainBox>();

  const zoomTo = (wanted: number, min = ZOOM.min) => setZoom(Math.max(min, Math.min(ZOOM.max, wanted)));
  const fitFrame = (min?: number) => zoomTo(Math.min(1, frameWidth / size.width), min);
  const rootX = boxes.find((it) => it.box.first === chain.root)?.x ?? 0;

  useLayoutEffect(() => {
    const observer = new ResizeObserver(([it]) => setFrameWidth(it?.contentRect.width ?? 0));
    if (frame.current) observer.observe(frame.current);
    return () => observer.disconnect();
  }, []);
  // An immediate change of the zoom would resize the frame within the observer's callback.
  useEffect(() => fitFrame(ZOOM.legible), [size.width, frameWidth]);
  useLayoutEffect(() => {
    frame.current?.scrollTo({ left: rootX * zoom - frameWidth / 2 });
  }, [rootX, zoom, frameWidth]);

  return (
    <div class="stack-tight">
      <div class="chain-frame" ref={frame}>
        <div class="chain-canvas" style={{ width: `${size.width}px`, height: `${size.height}px`, zoom }}>
          <svg {...size} aria-hidden="true">
            <marker id="chain-arrow" refX="5" refY="3" markerWidth="6" markerHeight="6" orient="auto">
              <polygon points="0,0 5,3 0,6" />
            </marker>
            {arrows.map(({ from, to, path }) => (
              <path d={path} marker-end="url(#chain-arrow)" data-active={from === active || to === active} />
            ))}
            {arrows.map(({ label, text }) => (
              <text x={label.x} y={label.y}>
                {text}
              </text>
            ))}
          </svg>
          {boxes.map(({ box, title, lines, x, y, width, height }) => {
            const Icon = KINDS[box.first.kind].icon;
            return (
              <button
                type="button"
                key={box.first.key}
                class={`chain-box chain-${box.first.kind}`}
                data-group={box.members.length > 1}
                aria-current={box.first === chain.root}
                style={{ left: `${x}px`, top: `${y}px`, width: `${width}px`, height: `${height}px` }}
                onClick={() => setOpen(box)}
                onFocus={() => setActive(box)}
                onPointerEnter={() => setActive(box)}
                onPointerLeave={() => setActive(undefined)}
              >
                <Icon size={16} />
                <strong dir="auto">{title}</strong>
                {lines.map((it) => (
                  <span class="muted">{it}</span>
                ))}
                <Flags of={box.records} />
              </button>
            );
          })}
        </div>
      </div>
      <div class="row-between">
        <p class="muted small">
          {size.width * zoom > frameWidth + 1 && "Scroll sideways to see the rest. "}Select a box for details,
          or to trace its other uses.
        </p>
        <div class="row">
          <Button small icon={ZoomOut} label="Zoom out" onClick={() => zoomTo(zoom / ZOOM.step)} />
          <Button small icon={ZoomIn} label="Zoom in" onClick={() => zoomTo(zoom * ZOOM.step)} />
          <Button small icon={Maximize} label="Fit to the screen" onClick={fitFrame} />
        </div>
      </div>
      {open && <BoxDialog title={textsOf(open, chain).title} box={open} onClose={() => setOpen(undefined)} />}
    </div>
  );
}
