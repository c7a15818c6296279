@"%~dp0..\..\kafka-broker.exe" e2e-latency %*
