/** API errors in DigitalOcean's format: `{"id", "message", "request_id"}`, where the id depends on the HTTP status. */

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

/** An error that becomes an HTTP error response. The client sees the message, so it must not contain secrets. */
export class ApiError extends Error {
  public constructor(
    public readonly status: number,
    message: string,
  ) {
    super(message);
    this.name = "ApiError";
  }
}

/** Returns a 404 error with DigitalOcean's error message. */
export function notFound(): ApiError {
  return new ApiError(404, "The resource you were accessing could not be found.");
}

/** Returns a 422 error: the request is well formed, but cannot be carried out. */
export function unprocessable(message: string): ApiError {
  return new ApiError(422, message);
}

/** Returns the result of a lookup if the resource was found. @throws 404 if `resource` is `undefined`. */
export function existing<Resource>(resource: Resource | undefined): Resource {
  if (resource === undefined) throw notFound();
  return resource;
}
