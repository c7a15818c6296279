@"%~dp0..\..\kafka-broker.exe" --require-server share-consumer-perf-test %*
