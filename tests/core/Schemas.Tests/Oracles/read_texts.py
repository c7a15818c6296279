"""Fails unless the Python library of a format reads each schema of the input, a JSON array. Usage: read_texts.py TYPE"""
import base64
import json
import pathlib
import subprocess
import sys
import tempfile

import avro.schema
import jsonschema
from google.protobuf import descriptor_pb2, descriptor_pool, duration_pb2, struct_pb2, timestamp_pb2, wrappers_pb2


def read_protobuf(texts):
    with tempfile.TemporaryDirectory() as directory:
        for index, text in enumerate(texts):
            if ";" in text:
                pathlib.Path(directory, f"{index}.proto").write_text(text.replace("package p", f"package t{index}.p").replace(
                    " .p", f" .t{index}.p"), encoding="utf-8")
                continue
            pool = descriptor_pool.DescriptorPool()
            for module in (duration_pb2, struct_pb2, timestamp_pb2, wrappers_pb2):
                pool.AddSerializedFile(module.DESCRIPTOR.serialized_pb)
            pool.Add(descriptor_pb2.FileDescriptorProto.FromString(base64.b64decode(text)))
            pool.FindFileByName("default")
        subprocess.run(["protoc", "-oall", *(path.name for path in pathlib.Path(directory).iterdir())], cwd=directory, check=True)


def main():
    texts = json.load(sys.stdin)
    if sys.argv[1] == "PROTOBUF":
        read_protobuf(texts)
    for text in texts:
        if sys.argv[1] == "AVRO":
            avro.schema.parse(text)
        elif sys.argv[1] == "JSON":
            jsonschema.Draft7Validator.check_schema(json.loads(text))


main()
