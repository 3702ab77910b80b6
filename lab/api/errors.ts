/** Errors in DigitalOcean's form: `{"id", "message", "request_id"}`, with the HTTP status that belongs to the id. */

/** DigitalOcean's error ids, by HTTP status. */
const IDS: Readonly<Record<number, string>> = {
  400: "bad_request",
  401: "unauthorized",
  403: "forbidden",
  404: "not_found",
  409: "conflict",
  412: "precondition_failed",
  422: "unprocessable_entity",
  429: "too_many_requests",
  500: "server_error",
  502: "bad_gateway",
  503: "service_unavailable",
  504: "gateway_timeout",
};

/** Returns DigitalOcean's error id for an HTTP status. The fallback is `server_error` for 500 and above, otherwise `error`. */
export function errorId(status: number): string {
  return IDS[status] ?? (status >= 500 ? "server_error" : "error");
}

/** An error with the HTTP status of its answer. The client sees its message, so the message must hold no secret. */
export class ApiError extends Error {
  public constructor(
    public readonly status: number,
    message: string,
  ) {
    super(message);
    this.name = "ApiError";
  }
}

/** Returns a 404 error in DigitalOcean's words. */
export function notFound(): ApiError {
  return new ApiError(404, "The resource you were accessing could not be found.");
}

/** Returns a 422 error: the request is well formed, but cannot be carried out. */
export function unprocessable(message: string): ApiError {
  return new ApiError(422, message);
}

/** Returns the resource that a request names. @throws 404 if there is none. */
export function existing<Resource>(resource: Resource | undefined): Resource {
  if (resource === undefined) throw notFound();
  return resource;
}
