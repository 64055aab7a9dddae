/** The messages between a page and `model-worker.ts`. */
import type { Model } from "@touchmark/client/files";

export interface ModelRequest {
  readonly name: string;
  readonly blob: Blob;
  readonly wantsPicture: boolean;
}

export interface ExaminedModel {
  readonly model: Model;
  /** A PNG image, if one was requested and could be rendered. */
  readonly picture?: Blob | undefined;
}

export type ModelResponse = ExaminedModel | { readonly error: string };
