/** The endpoints that describe the API. */

import { list, text, toJson, tuple, type ValueOf } from "@touchmark/core";
import { get, JSON_TYPE, jsonResponse, urlOf } from "../declaration/endpoint.ts";
import { requiredText } from "../declaration/parameters.ts";
import { PROBLEMS, type Problem, problemDocument, SubmitRejection } from "../declaration/problems.ts";

export const getOpenApi = get("/v1/openapi.json", {
  visibility: "public",
  description: "Returns this OpenAPI document.",
  response: { description: "An OpenAPI 3.1 document.", type: JSON_TYPE },
});

const problemEntry = tuple({ code: text(1, 64), title: text(1, 256), advice: text(0, 256) });

export const listProblems = get("/v1/problems", {
  visibility: "public",
  description: "Lists every error code with its title and advice.",
  response: jsonResponse("All error codes.", list(problemEntry, 1, 1_000)),
});

export const getProblem = get("/v1/problems/{code}", {
  visibility: "public",
  description: "Describes one error code. The `type` of a problem document links here.",
  parameters: { code: requiredText("An error code in upper case.", /^[A-Z][A-Z0-9_]{0,63}$/) },
  response: jsonResponse("The error code.", problemEntry),
  problems: ["PROBLEM_NOT_FOUND"],
});

export function documentOf(problem: Problem, isSubmission: boolean): ValueOf<typeof problemDocument> {
  const { code, status, detail } = problem;
  const { title = code, advice = "" } = PROBLEMS.get(code) ?? {};
  const mayExecute = problem instanceof SubmitRejection ? problem.mayExecute : isSubmission || undefined;
  return { type: urlOf(getProblem, { code }), title, status, detail, code, advice, mayExecute };
}

export function problemText(problem: Problem, isSubmission = false): string {
  return JSON.stringify(toJson(problemDocument, documentOf(problem, isSubmission)));
}
