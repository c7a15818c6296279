"""A seeded generator of legal requests that race on a few topics, and the rules that must hold afterwards."""
