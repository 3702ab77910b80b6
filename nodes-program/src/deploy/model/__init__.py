"""The types of the planner's inputs: the request, its compose file, and the facts that `inspect` gathers."""
