@"%~dp0..\..\kafka-broker.exe" --require-server producer-perf-test %*
