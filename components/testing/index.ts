/** The module `digitalocean-swarm/testing`, for unit tests of programs that use this package. */
export { type OtherMocks, swarmMocks } from "./mocks";
export { waitForProgram } from "./wait";
