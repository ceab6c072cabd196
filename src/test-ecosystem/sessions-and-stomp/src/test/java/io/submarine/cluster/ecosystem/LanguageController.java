package io.submarine.cluster.ecosystem;

import jakarta.servlet.http.HttpSession;

import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

@RestController
class LanguageController {

	@PostMapping("/language")
	void choose(@RequestParam String language, HttpSession session) {
		session.setAttribute("language", language);
	}

}
