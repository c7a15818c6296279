@"%~dp0..\..\kafka-broker.exe" consumer-perf-test %*
