"""
Prints generated pairs of .proto files as JSON lines, with the descriptor from protoc, a message written by Protobuf for Python, its JSON,
and whether the new schema reads all of it. Usage: protobuf_pairs.py COUNT
"""
import base64
import copy
import json
import pathlib
import random
import subprocess
import sys
import tempfile

from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message, message_factory

INTEGERS = ["int32", "int64", "uint32", "uint64", "sint32", "sint64", "fixed32", "sfixed32", "fixed64", "sfixed64"]
TYPES = INTEGERS + ["bool", "string", "bytes", "float", "double", "Color", "Inner", "Other", "google.protobuf.Timestamp",
                    "google.protobuf.Duration", "google.protobuf.StringValue", "google.protobuf.Struct"]
WELL_KNOWN = {"Timestamp": "2024-02-29T12:00:00.250Z", "Duration": "-1.500s", "StringValue": "text",
              "Struct": {"a": [1.5, None, {"b": True}]}}


def new_field(number, syntax):
    labels = (["", "", "optional", "repeated", "map", "oneof"] if syntax == "proto3"
              else ["optional"] * 3 + ["required", "repeated", "map", "oneof"])
    return {"number": number, "label": random.choice(labels), "type": random.choice(TYPES), "name": f"field_{number}",
            "option": random.choice([""] * 5 + [" [deprecated = true]", f' [json_name = "j{number}", deprecated = false]'])}


def text_of(package, syntax, fields, inner):
    def declaration(field):
        start = {"map": f"map<string, {field['type']}>", "oneof": field["type"]}.get(field["label"], f"{field['label']} {field['type']}")
        return f"{start} {field['name']} = {field['number']}{field['option']}; // comment\n"

    oneof = "".join(declaration(field) for field in fields if field["label"] == "oneof")
    imports = "".join(f'import "google/protobuf/{name}.proto";' for name in ("wrappers", "timestamp", "duration", "struct"))
    return f"""syntax = "{syntax}"; package {package}; {imports} option java_package = "a.b"; option optimize_for = SPEED;
        message Other {{ optional string name = 1; }}
        message Main {{ message Inner {{ optional {inner} value = 1; }} reserved 100 to 200, 300; reserved "gone";
            {"".join(declaration(field) for field in fields if field["label"] != "oneof")}
            {"oneof choice {" + oneof + "}" if oneof else ""} }}
        enum Color {{ NONE = 0; RED = 1; }}"""


def value_of(field):
    """Integers are 1, which every type of a family reads as 1. A changed encoding then shows as another value or an unknown field."""
    if field.message_type:
        return WELL_KNOWN.get(field.message_type.name) or {inner.name: value_of(inner) for inner in field.message_type.fields}
    return {field.TYPE_STRING: "Müller", field.TYPE_BYTES: "YWI=", field.TYPE_BOOL: True, field.TYPE_FLOAT: 0.5,
            field.TYPE_DOUBLE: -1e-9}.get(field.type, 1)


def fill(record):
    members = {}
    for field in random.sample(list(record.DESCRIPTOR.fields), len(record.DESCRIPTOR.fields)):
        if field.containing_oneof and any(other.name in members for other in field.containing_oneof.fields):
            continue
        if field.message_type and field.message_type.GetOptions().map_entry:
            members[field.name] = {"key": value_of(field.message_type.fields[1])}
        else:
            members[field.name] = [value_of(field)] * 2 if field.label == field.LABEL_REPEATED else value_of(field)
    return json_format.ParseDict(members, record)


def reads(record, reader):
    """Whether every field that both schemas have arrives with its value."""
    try:
        reader.ParseFromString(record.SerializeToString())
    except message.DecodeError:
        return False
    read = {field.number: value for field, value in reader.ListFields()}
    for field, value in record.ListFields():
        if field.number in reader.DESCRIPTOR.fields_by_number:
            if field.number not in read or (isinstance(value, int) and read[field.number] != value):
                return False
    return reader.IsInitialized()


def generate(seed):
    random.seed(seed)
    syntax = random.choice(["proto2", "proto3", "proto3"])
    old = [new_field(number, syntax) for number in random.sample(range(1, 20), random.randint(1, 6))]
    new = [field for field in copy.deepcopy(old) if random.random() < 0.9] + [new_field(30, syntax)] * random.randint(0, 1)
    for field in new:
        for key in ("label", "type"):
            if random.random() < 0.1:
                field[key] = new_field(0, syntax)[key]
    return text_of(f"p{seed}", syntax, old, "int32"), text_of(f"p{seed}", syntax, new, random.choice(["int32"] * 8 + ["int64", "string"]))


def compile_all(texts):
    with tempfile.TemporaryDirectory() as directory:
        names = [f"{seed}.proto" for seed in range(len(texts))]
        for name, text in zip(names, texts):
            pathlib.Path(directory, name).write_text(text, encoding="utf-8")
        subprocess.run(["protoc", "--include_imports", "-oall", *names], cwd=directory, check=True, stderr=subprocess.DEVNULL)
        files = descriptor_pb2.FileDescriptorSet.FromString(pathlib.Path(directory, "all").read_bytes()).file
    pool = descriptor_pool.DescriptorPool()
    for file in files:
        pool.Add(file)
    factory = message_factory.MessageFactory(pool)
    return [(file, factory.GetPrototype(pool.FindMessageTypeByName(f"{file.package}.Main"))) for file in files if file.name[0].isdigit()]


def main():
    pairs = [generate(seed) for seed in range(int(sys.argv[1]))]
    for (old, new), (file, writer), (_, reader) in zip(pairs, *(compile_all(texts) for texts in zip(*pairs))):
        record = fill(writer())
        print(json.dumps({
            "old": old, "new": new, "descriptor": base64.b64encode(file.SerializeToString()).decode(),
            "payload": record.SerializeToString().hex(), "reads": reads(record, reader()),
            "json": json_format.MessageToJson(record, including_default_value_fields=True)}))


main()
