@"%~dp0..\..\kafka-broker.exe" producer-perf-test %*
