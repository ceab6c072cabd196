package io.submarine.cluster.architecture.wrong.internal.client.feed;

import org.springframework.boot.SpringApplication;

record KnowsBoot(SpringApplication application) {
}
