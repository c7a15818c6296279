"""Prints generated pairs of JSON Schemas as JSON lines, with documents and the verdicts of python3-jsonschema.

Usage: json_pairs.py COUNT
"""
import copy
import json
import random
import sys

import jsonschema

TYPES = ["null", "boolean", "integer", "number", "string", "array", "object"]
SCALARS = [None, True, False, 0, 1, 2, 3, 4, 6, -1, 0.5, 2.5, "", "a", "b", "ab", "abc", "ba"]
NAMES = ["a", "b", "c", "x1"]


def some(values, most):
    return random.sample(values, random.randint(1, most))


def keyword(kind, depth):
    def inner():
        return new_schema(depth - 1)

    def count():
        return random.randint(0, 3)

    choices = {
        "number": [("minimum", count), ("maximum", count), ("exclusiveMinimum", count), ("exclusiveMaximum", count),
                   ("multipleOf", lambda: random.choice([0.5, 1, 2, 3]))],
        "string": [("minLength", count), ("maxLength", count), ("pattern", lambda: random.choice(["^a", "b$"]))],
        "array": [("items", inner), ("items", inner), ("items", lambda: [inner(), inner()]), ("additionalItems", lambda: False),
                  ("minItems", count), ("maxItems", count), ("uniqueItems", lambda: True), ("contains", inner)],
        "object": [("properties", lambda: {name: inner() for name in some(NAMES, 3)})] * 4 + [
            ("required", lambda: some(NAMES, 2)), ("additionalProperties", lambda: False), ("additionalProperties", lambda: False),
            ("additionalProperties", inner), ("patternProperties", lambda: {random.choice(["^x", "1$"]): inner()}),
            ("maxProperties", count), ("dependencies", lambda: {"a": random.choice([["b"], inner()])})],
    }.get("number" if kind == "integer" else kind, [])
    if not choices or random.random() < 0.2:
        choices = [("enum", lambda: some(SCALARS, 6)), ("type", lambda: some(TYPES, 3))] + (depth > 0) * [
            ("not", inner), *[(name, lambda: [inner() for _ in range(random.randint(1, 3))]) for name in ("anyOf", "oneOf", "allOf")]]
    name, value = random.choice(choices)
    return {name: value()}


def new_schema(depth):
    if depth < 2 and random.random() < 0.05:
        return {"$ref": "#/definitions/shared"}
    kind = random.choice(TYPES + ["object"] * 4 if depth > 0 else TYPES[:5])
    schema = {"type": kind} if random.random() < 0.85 else {}
    for _ in range(random.randint(0, 3 if kind == "object" else 2)):
        schema.update(keyword(kind, depth))
    return schema


def change(schema):
    if not isinstance(schema, dict) or "$ref" in schema:
        return
    for name, value in list(schema.items()):
        if name == "definitions":
            change(value["shared"]["properties"]["b"])
        elif name in ("properties", "patternProperties"):
            for child in value.values():
                change(child)
            if name == "properties" and random.random() < 0.3:
                value[random.choice(NAMES)] = new_schema(0)
        elif name in ("anyOf", "oneOf", "allOf", "items", "not", "additionalProperties"):
            for child in value if isinstance(value, list) else [value]:
                change(child)
            if isinstance(value, list) and random.random() < 0.3:
                value.append(new_schema(1))
        if name != "definitions" and random.random() < 0.12:
            del schema[name]
    if random.random() < 0.2:
        schema.update(keyword(schema["type"] if isinstance(schema.get("type"), str) else random.choice(TYPES), 1))


def document(schema, depth):
    """A value that is likely to match."""
    schema = schema if isinstance(schema, dict) else {}
    for name in ("anyOf", "oneOf"):
        if name in schema and random.random() < 0.7:
            schema = {**schema, **random.choice(schema[name])}
    kind = schema.get("type", TYPES)
    kind = kind if isinstance(kind, str) else random.choice(kind)
    if kind == "object" and depth > 0:
        return {name: document(schema.get("properties", {}).get(name), depth - 1) for name in NAMES + ["y1"]
                if name in schema.get("required", []) or random.random() < (0.5 if name in schema.get("properties", {}) else 0.15)}
    if kind == "array" and depth > 0:
        return [document(schema.get("items"), depth - 1) for _ in range(random.randint(0, 3))]
    return random.choice(schema.get("enum")
                         or [value for value in SCALARS if jsonschema.Draft7Validator.TYPE_CHECKER.is_type(value, kind)] or [{}])


# A comparison takes the branches of a oneOf to exclude each other, so a document may match several of the new schema.
Overlapping = jsonschema.validators.extend(jsonschema.Draft7Validator, {"oneOf": jsonschema.Draft7Validator.VALIDATORS["anyOf"]})


def main():
    for seed in range(int(sys.argv[1])):
        random.seed(seed)
        old = new_schema(2)
        old["definitions"] = {"shared": {"type": ["object", "integer"], "properties": {"a": {"$ref": "#"}, "b": {"maximum": 2}}}}
        new = copy.deepcopy(old)
        while new == old:
            change(new)
        writer, reader = jsonschema.Draft7Validator(old), jsonschema.Draft7Validator(new)
        documents = {json.dumps(value): value for value in (document(old, 3) for _ in range(20))}
        print(json.dumps({"old": json.dumps(old), "new": json.dumps(new), "documents": [
            {"json": text, "old": writer.is_valid(value), "new": reader.is_valid(value) or Overlapping(new).is_valid(value)}
            for text, value in documents.items()]}))


main()
