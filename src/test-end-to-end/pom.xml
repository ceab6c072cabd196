<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
	<modelVersion>4.0.0</modelVersion>
	<parent>
		<groupId>io.submarine</groupId>
		<artifactId>submarine-cluster</artifactId>
		<version>0.1.0-SNAPSHOT</version>
		<relativePath>../../pom.xml</relativePath>
	</parent>

	<!-- This test mostly waits. If it were part of the starter, all modules that use the starter would wait with it. -->
	<artifactId>submarine-cluster-end-to-end-test</artifactId>
	<name>Submarine Cluster End-to-End Test</name>
	<description>Runs three servers whose only dependency is the starter, and kills the Raft leader</description>

	<properties>
		<maven.deploy.skip>true</maven.deploy.skip>
		<!-- Like an application, this module obtains its libraries through starters. -->
		<mdep.analyze.skip>true</mdep.analyze.skip>
	</properties>

	<dependencies>
		<dependency>
			<groupId>io.submarine</groupId>
			<artifactId>submarine-cluster-spring-boot-starter</artifactId>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>io.submarine</groupId>
			<artifactId>submarine-cluster-test-support</artifactId>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>org.springframework.boot</groupId>
			<artifactId>spring-boot-starter-test</artifactId>
			<scope>test</scope>
		</dependency>
	</dependencies>
</project>
