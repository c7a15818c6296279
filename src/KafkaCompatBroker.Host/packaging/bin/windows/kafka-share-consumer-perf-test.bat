@"%~dp0..\..\kafka-broker.exe" share-consumer-perf-test %*
