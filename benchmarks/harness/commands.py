"""What the command lines of the scripts have in common."""
import argparse
import os
import pathlib
import signal
from collections.abc import Callable

from .model import BenchmarkError
from .programs import progress


def add_folder_options(parser: argparse.ArgumentParser) -> None:
    for name, variable in ("--kafka", "KAFKA_HOME"), ("--broker", "BROKER_HOME"):
        parser.add_argument(name, type=pathlib.Path, default=os.environ.get(variable), required=variable not in os.environ)


def run_command(command: Callable[[argparse.Namespace], int], options: argparse.Namespace) -> int:
    """Returns the exit code. A signal unwinds the stack like an error, so that the brokers and their gigabytes go too."""
    for number in signal.SIGTERM, signal.SIGHUP:
        signal.signal(number, signal.default_int_handler)
    try:
        return command(options)
    except (BenchmarkError, OSError) as cause:
        progress(f"error: {cause}")
        return 2
    except KeyboardInterrupt:
        progress("interrupted")
        return 1
