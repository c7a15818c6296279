"""Prints generated pairs of Avro schemas as JSON lines, with what Apache Avro for Python makes of them. Usage: avro_pairs.py COUNT"""
import copy
import io
import json
import random
import sys
import warnings

import avro.compatibility
import avro.errors
import avro.io
import avro.schema

PRIMITIVES = ["null", "boolean", "int", "long", "float", "double", "bytes", "string"]


def new_type(depth, in_union=False):
    kind = random.choice(
        PRIMITIVES + (["record", "record", "enum", "fixed", "array", "map"] + ["union"] * 3 * (not in_union)) * (depth > 0))
    if kind == "union":
        branches = [new_type(depth - 1, True) for _ in range(random.randint(1, 3))]
        return union_of(branches)
    if kind in PRIMITIVES:
        return random.choice([kind, kind, {"type": kind}])
    if kind in ("array", "map"):
        return {"items" if kind == "array" else "values": new_type(depth - 1), "type": kind}
    return new_named(kind, depth)


def new_named(kind, depth):
    named = {"name": random.choice(["", "", "a.b."]) + f"N{random.getrandbits(40)}", "type": kind}
    if random.random() < 0.3:
        named.update(random.choice([{"namespace": "c"}, {"doc": 'ü "\t\x1f'}, {"x": {"b": 1.50, "a": [1e7, None, 1e-4]}}]))
    if kind == "record":
        named["fields"] = [new_field(depth - 1) for _ in range(random.randint(1, 4))]
    elif kind == "enum":
        named["symbols"] = random.sample("ABCD", random.randint(1, 4))
    else:
        named["size"] = random.randint(1, 2)
    return named


def new_field(depth):
    field = {"type": new_type(depth), "name": f"f{random.getrandbits(40)}"}
    if random.random() < 0.5:
        field["default"] = value_of(field["type"], True)
    if random.random() < 0.2:
        field.update(random.choice([{"order": "descending"}, {"order": "ascending"}, {"doc": "text"}, {"p": "q"}]))
    return field


def union_of(branches):
    """Debian's Avro for Java (1.8) does not promote an integer to a float branch, although the specification does."""
    branches = ["double" if key_of(branch) == "float" else branch for branch in branches]
    return list({key_of(branch): branch for branch in branches}.values())


def key_of(schema):
    """A union gets one branch for each key. Python's writer cannot choose between two records, or a record and a map."""
    kind = schema if isinstance(schema, str) else schema["type"]
    return "record" if kind == "map" else schema["name"] if kind in ("enum", "fixed") else kind


def value_of(schema, is_default=False):
    if isinstance(schema, list):
        return value_of(schema[0] if is_default else random.choice(schema), is_default)
    kind = schema if isinstance(schema, str) else schema["type"]
    if kind == "record":
        return {field["name"]: value_of(field["type"], is_default) for field in schema["fields"]}
    if kind == "array":
        return [value_of(schema["items"], is_default) for _ in range(random.randint(0, 2))]
    if kind == "map":
        return {key: value_of(schema["values"], is_default) for key in random.sample("xy", random.randint(0, 2))}
    if kind in ("bytes", "fixed"):
        text = "b" * (schema["size"] if kind == "fixed" else 3)
        return text if is_default else text.encode()
    return random.choice(schema["symbols"] if kind == "enum" else {
        "null": [None], "boolean": [True, False], "int": [0, -1, 2**31 - 1], "long": [-2**63, 2**40], "float": [0.5, -3.25],
        "double": [0.1, 1e30, 12345678.0], "string": ["", "Müller\n"]}[kind])


def change(schema, in_union=False):
    if random.random() < 0.08:
        return new_type(1, in_union)
    if not isinstance(schema, list) and not in_union and random.random() < 0.08:
        return union_of(["null", schema])
    if isinstance(schema, list):
        branches = [change(branch, True) for branch in schema if random.random() < 0.9] or ["int"]
        return union_of(branches)
    if isinstance(schema, str):
        return random.choice([schema, schema, {"int": "long", "long": "float", "float": "double", "string": "bytes"}.get(schema, schema)])
    for key in {"items", "values"} & schema.keys():
        schema[key] = change(schema[key])
    if "symbols" in schema and random.random() < 0.4:
        schema["symbols"] = random.sample("ABCD", random.randint(2, 4))
    if "size" in schema and random.random() < 0.2:
        schema["size"] += 1
    if "name" in schema and random.random() < 0.05:
        schema["name"] += "x"
    if "fields" in schema:
        schema["fields"] = [field for field in schema["fields"] if random.random() < 0.85]
        for field in schema["fields"]:
            field["type"] = change(field["type"])
            if "default" in field:
                field["default"] = value_of(field["type"], True)
        if random.random() < 0.3:
            schema["fields"].append(new_field(1))
    return schema


def main():
    warnings.simplefilter("ignore")
    for seed in range(int(sys.argv[1])):
        random.seed(seed)
        old = new_named("record", 3)
        new = change(copy.deepcopy(old))
        writer, reader = avro.schema.parse(json.dumps(old)), avro.schema.parse(json.dumps(new))
        verdict = avro.compatibility.ReaderWriterCompatibilityChecker().get_compatibility(reader, writer)
        payloads = [io.BytesIO() for _ in range(3)]
        for payload in payloads:
            avro.io.DatumWriter(writer).write(value_of(old), avro.io.BinaryEncoder(payload))
        print(json.dumps({
            "old": json.dumps(old), "new": json.dumps(new), "kinds": sorted({kind.name for kind in verdict.incompatibilities}),
            "payloads": [payload.getvalue().hex() for payload in payloads]}))


main()
