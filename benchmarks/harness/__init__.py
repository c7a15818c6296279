"""The code behind the scripts in benchmarks/. It needs Linux, Python 3.11 and nothing but the standard library."""
