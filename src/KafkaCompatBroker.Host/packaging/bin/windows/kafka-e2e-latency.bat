@"%~dp0..\..\kafka-broker.exe" --require-server e2e-latency %*
