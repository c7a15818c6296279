@"%~dp0..\..\kafka-broker.exe" broker-api-versions %*
